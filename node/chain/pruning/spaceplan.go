package pruning

import (
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store/diskspace"
)

const (
	// With less than the reserve free, a node frees what it may. Below these parts of it, it rejects records and stores no blocks.
	// The space between them is for accepted records, and for empty blocks.
	rejectDivisor = 2
	haltDivisor   = 4

	// spareDivisor is the part of the reserve that backfill leaves free in addition to it, for the index of its blocks.
	spareDivisor = 4

	// surplusDivisor is the part of keepBlocks above which further blocks promise space. Each commit leaves one more.
	surplusDivisor = 16
)

const (
	almostFull = "the volume is almost full, so the node accepts no records: "
	full       = "the volume is full, so the node stores no blocks: "

	spaceHint      = "free some space, or enlarge the volume"
	checkpointHint = `checkpoints keep the files of old blocks; free some space, or run "posnet checkpoint delete NAME"`
	boundHint      = "storage.size limits its data, so raise that field"
)

var (
	errPruning = errdefs.ResourceExhausted.Errorf(
		"the node is freeing space on its volume: wait a moment and send this again, and then more slowly")
	errAlmostFull = errdefs.Unavailable.Errorf(almostFull + spaceHint)
	errFull       = errdefs.Unavailable.Errorf(full + spaceHint)

	errAlmostFullWithCheckpoints = errdefs.Unavailable.Errorf(almostFull + checkpointHint)
	errFullWithCheckpoints       = errdefs.Unavailable.Errorf(full + checkpointHint)

	errAlmostAtBound = errdefs.Unavailable.Errorf(almostFull + boundHint)
	errAtBound       = errdefs.Unavailable.Errorf(full + boundHint)
)

// blockRange describes the stored blocks.
type blockRange struct {
	earliest, head uint64
	keepBlocks     uint64 // see config.Storage
	reclaimed      uint64 // the earliest height at the last Reclaim
}

// hasSurplus reports whether pruning down to keepBlocks can be expected to free space.
func (b blockRange) hasSurplus() bool {
	keepsAll := b.keepBlocks == 0
	stored := b.head + 1 - b.earliest

	return !keepsAll && stored > b.keepBlocks+b.keepBlocks/surplusDivisor
}

// spacePlan is the reaction to a measurement.
type spacePlan struct {
	reclaimFiles    bool  // of blocks that are pruned already
	ignoreSnapshots bool  // the blocks beyond keepBlocks go, even if a snapshot needs them
	shortage        error // to report to clients, if any
}

// planSpace decides how a node reacts to a lack of space. It never gives up a block within keepBlocks.
//
// A shortage has three levels. With a reserve of 800 MiB, the node frees space below 800 MiB, rejects records below 400,
// and stores no blocks below 200. Freeing is a write too, so it needs room for a flush. There are two ways:
//
//  1. Reclaim the files of blocks that are pruned already. That loses nothing, so a node that keeps all blocks does it too.
//  2. Prune down to keepBlocks at once. Otherwise the blocks since the oldest snapshot stay as well.
//
// While either way is open, clients are asked to retry. Otherwise the error asks the user for space.
func planSpace(m measurement, blocks blockRange) spacePlan {
	isShort := m.lacksReserve() && canFlush(m.volume, m.unit)
	canReclaim := isShort && blocks.earliest > blocks.reclaimed && m.Pruned >= m.unit
	canPrune := isShort && blocks.hasSurplus()

	return spacePlan{reclaimFiles: canReclaim, ignoreSnapshots: isShort, shortage: m.shortage(canReclaim || canPrune)}
}

// canFlush reports whether there is space for deletions, which are writes too.
func canFlush(v diskspace.Volume, unit uint64) bool {
	return v.Size == 0 || v.Free >= diskspace.FlushUnits*unit
}

// fitsWrite reports whether a write leaves the part of the reserve below which the node stores no blocks.
func fitsWrite(v diskspace.Volume, reserve, size uint64) bool {
	return v.Size == 0 || v.Free >= reserve/haltDivisor+size
}

// fitsBackfill reports whether a write of old blocks stays clear of the reserve, which new blocks need.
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

// shortage returns an error if the node must not accept records.
func (m measurement) shortage(canFree bool) error {
	switch {
	case !m.lacksRoomForRecords():
		return nil
	case canFree:
		return errPruning
	case m.volume.IsBounded && m.lacksRoomForBlocks(): // files that only a checkpoint holds do not count
		return errAtBound
	case m.volume.IsBounded:
		return errAlmostAtBound
	case m.lacksRoomForBlocks() && m.Linked > 0:
		return errFullWithCheckpoints
	case m.lacksRoomForBlocks():
		return errFull
	case m.Linked > 0:
		return errAlmostFullWithCheckpoints
	}
	return errAlmostFull
}
