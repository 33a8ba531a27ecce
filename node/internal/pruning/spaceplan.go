package pruning

import (
	"github.com/posnet/posnet/internal/basics/diskspace"
	"github.com/posnet/posnet/node/errdefs"
)

const (
	// With less than the reserve free, a node prunes. Below these parts of it, it rejects records and stores no blocks.
	// The space between them is for accepted records, and for empty blocks.
	rejectDivisor = 2
	haltDivisor   = 4

	// spareDivisor is the part of the reserve that backfill leaves free in addition to it, for the index of its blocks.
	spareDivisor = 4

	// roundDivisor is the part of the blocks that one round prunes. Of nodes on one volume, the largest frees most.
	roundDivisor = 8
	// minHistoryDivisor is the part of the reserve below which blocks are not worth pruning while the node works.
	minHistoryDivisor = 8
	// maxFutileRounds is the number of rounds in a row that may free nothing. The first one also flushes the newest blocks.
	maxFutileRounds = 2
)

const (
	almostFull = "the volume is almost full, so the node accepts no records: "
	full       = "the volume is full, so the node stores no blocks: "

	spaceHint      = "free some space or raise storage.size"
	checkpointHint = `checkpoints keep the files of old blocks; free some space, or run "posnet checkpoint delete NAME"`
)

var (
	errPruning = errdefs.ResourceExhausted.Errorf(
		"the node is freeing space on its volume: wait a moment and send this again, and then more slowly")
	errAlmostFull = errdefs.Unavailable.Errorf(almostFull + spaceHint)
	errFull       = errdefs.Unavailable.Errorf(full + spaceHint)

	errAlmostFullWithCheckpoints = errdefs.Unavailable.Errorf(almostFull + checkpointHint)
	errFullWithCheckpoints       = errdefs.Unavailable.Errorf(full + checkpointHint)
)

// blockRange describes the stored blocks.
type blockRange struct {
	earliest, head uint64
	needed         uint64 // the blocks from this height on must stay
}

// spaceAction is a piece of work that frees space.
type spaceAction int

const (
	noAction     spaceAction = iota
	reclaimFiles             // of blocks that are pruned already
	startRound
)

// planner decides when to delete blocks for lack of space. It does not use the disk.
type planner struct {
	keepBlocks uint64 // see config.Storage

	roundBytes   uint64      // left to prune in this round
	roundHead    uint64      // the head at the start of the last round
	roundStart   measurement // at the start of the last round
	futileRounds int         // in a row, if the last round has freed nothing
	reclaimed    uint64      // the earliest height at the last Reclaim
}

// plan returns what to do between two rounds, and the shortage to report to clients, if any.
//
// A shortage has three levels. With a reserve of 800 MiB, the node frees space below 800 MiB, rejects records below 400,
// and stores no blocks below 200. Freeing is a write too, so it needs room for a flush. There are two ways, in this order:
//
//  1. Reclaim the files of blocks that are pruned already. That loses nothing, so an archive does it too.
//  2. Prune a round of the oldest blocks. That loses history, so it must have an effect: the store expects to free whole
//     files, the last rounds have freed something, and the blocks are large enough to matter. Files that a checkpoint
//     links do not count, because they stay on the volume. A round waits while the node needs its blocks.
//
// While either way is open, clients are asked to retry. Otherwise the error asks the user for space.
func (p *planner) plan(m measurement, blocks blockRange) (action spaceAction, shortage error) {
	// New blocks hide what a round has freed, so only rounds on a chain that stands still count as futile.
	hasGrown := blocks.head > p.roundHead
	if hasGrown || m.hasGainedSince(p.roundStart) {
		p.futileRounds = 0
	}

	isArchive := p.keepBlocks == 0
	canShrink := m.ShrinksAt > 0 && p.futileRounds < maxFutileRounds
	isShort := m.lacksReserve() && canFlush(m.volume, m.unit)
	canReclaim := isShort && blocks.earliest > p.reclaimed && m.Pruned >= m.unit
	canPrune := isShort && !isArchive && canShrink && m.isWorthPruning()
	shortage = m.shortage(canReclaim || canPrune)

	isDue := hasGrown || m.lacksRoomForRecords() // an idle chain needs no reserve
	switch {
	case canReclaim:
		return reclaimFiles, shortage
	case canPrune && m.ShrinksAt <= blocks.needed && isDue:
		return startRound, shortage
	}
	return noAction, shortage
}

func (p *planner) beginRound(m measurement, head uint64) {
	p.roundHead = head
	p.roundStart = m
	p.futileRounds++
	p.roundBytes = max(1, min(m.Blocks, m.reserve)/roundDivisor)
}

// countBlock takes the earliest block, which is about to be pruned, from the bytes of the round.
func (p *planner) countBlock(height, size uint64) {
	p.roundBytes -= min(p.roundBytes, size)
	if height+1 < p.roundStart.ShrinksAt {
		p.roundBytes = max(p.roundBytes, 1) // the round would free nothing yet
	}
}

// canFlush reports whether there is space for deletions, which are writes too.
func canFlush(v diskspace.Volume, unit uint64) bool {
	return v.Size == 0 || v.Free >= diskspace.FlushUnits*unit
}

// fitsWrite reports whether a write leaves the part of the reserve below which the node stores no blocks.
func fitsWrite(v diskspace.Volume, reserve, size uint64) bool {
	return v.Size == 0 || v.Free >= reserve/haltDivisor+size
}

// fitsBackfill reports whether a write of old blocks stays clear of the reserve, below which the node would prune them.
func fitsBackfill(v diskspace.Volume, reserve, size uint64) bool {
	return v.Size == 0 || v.Free >= reserve+reserve/spareDivisor+size
}

// measurement is the state of the volume, in bytes.
type measurement struct {
	diskspace.Usage
	volume diskspace.Volume
	unit   uint64

	free    uint64 // includes the obsolete files
	reserve uint64
	awaited uint64 // for the write that waits
}

// The three levels of a shortage count the write that waits as done.
func (m measurement) lacksReserve() bool        { return m.free < m.reserve+m.awaited }
func (m measurement) lacksRoomForRecords() bool { return m.free < m.reserve/rejectDivisor+m.awaited }
func (m measurement) lacksRoomForBlocks() bool  { return m.free < m.reserve/haltDivisor+m.awaited }

// hasGainedSince reports whether more space is free, or the store is smaller. Other programs can take what it frees.
func (m measurement) hasGainedSince(before measurement) bool {
	return m.free > before.free || m.Total+before.Obsolete < before.Total+m.Obsolete
}

// isWorthPruning is false if the blocks are too small to make a difference.
func (m measurement) isWorthPruning() bool {
	pruned := m
	pruned.free += m.Blocks

	if m.lacksRoomForBlocks() {
		return !pruned.lacksRoomForBlocks()
	}
	return m.Blocks > m.reserve/minHistoryDivisor || (m.lacksRoomForRecords() && !pruned.lacksRoomForRecords())
}

// shortage returns an error if the node must not accept records.
func (m measurement) shortage(canFree bool) error {
	switch {
	case !m.lacksRoomForRecords():
		return nil
	case canFree:
		return errPruning
	case m.lacksRoomForBlocks() && m.Linked > 0:
		return errFullWithCheckpoints
	case m.lacksRoomForBlocks():
		return errFull
	case m.Linked > 0:
		return errAlmostFullWithCheckpoints
	}
	return errAlmostFull
}
