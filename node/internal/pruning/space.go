package pruning

import (
	"errors"
	"log/slog"
	"math"
	"sync/atomic"

	"github.com/posnet/posnet/internal/basics/diskspace"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/errdefs"
	"github.com/posnet/posnet/node/store"
)

const (
	// With less than the reserve free, a node prunes. Below these parts of it, it rejects records and stores no blocks.
	// The space between them is for accepted records, and for empty blocks.
	rejectDivisor = 2
	haltDivisor   = 4

	// roundDivisor is the part of the blocks that one round prunes. Of nodes on one volume, the largest frees most.
	roundDivisor = 8
	// minHistoryDivisor is the part of the reserve below which blocks are not worth pruning while the node works.
	minHistoryDivisor = 8
	// copiesPerWrite counts the log and the table.
	copiesPerWrite = 2
	// maxFutileRounds is the number of rounds in a row that may free nothing. The first one also flushes the newest blocks.
	maxFutileRounds = 2
)

const spaceHint = "free some space or raise storage.size"

var (
	errPruning = errdefs.ResourceExhausted.Errorf(
		"the node is freeing space on its volume: wait a moment and send this again, and then more slowly")
	errAlmostFull = errdefs.Unavailable.Errorf("the volume is almost full, so the node accepts no records: " + spaceHint)
	errFull       = errdefs.Unavailable.Errorf("the volume is full, so the node stores no blocks: " + spaceHint)
)

// Space keeps a reserve free on the volume. It prunes in rounds: it deletes some blocks, reclaims their files, and
// measures again. Its exported methods are safe for concurrent use.
type Space struct {
	disk      diskspace.Store // nil if the volume is unknown
	store     store.Store
	log       *slog.Logger
	nodes     uint64
	isArchive bool

	reserve  atomic.Uint64 // bytes
	free     atomic.Uint64 // bytes at the last step
	awaited  atomic.Uint64 // bytes for the write that waits
	shortage atomic.Pointer[error]

	// Of step alone:
	roundBytes   uint64      // left to prune in this round
	roundHead    uint64      // the head at the start of the last round
	roundStart   measurement // at the start of the last round
	futileRounds int         // in a row, if the last round has freed nothing
	reclaimed    uint64      // the earliest height at the last Reclaim
	isLogged     bool
}

func newSpace(c Config) *Space {
	s := &Space{store: c.Store, log: c.Logger, nodes: uint64(c.Peers) + 1, isArchive: c.Storage.KeepBlocks == 0, reclaimed: 1}
	s.shortage.Store(new(error))

	if disk, ok := c.Store.(diskspace.Store); ok && disk.Volume().Size > 0 {
		s.disk = disk
		s.reserve.Store(diskspace.Reserve(disk.Volume(), disk.Unit(), 0, s.nodes))
	}
	return s
}

// IsLimited reports whether the store is on a volume. Other programs can fill that at any time.
func (s *Space) IsLimited() bool { return s.disk != nil }

// MaxBlockBytes returns the size of the largest block that suits the volume. The unit of the store is that of its start,
// but the volume can grow.
func (s *Space) MaxBlockBytes() int {
	if s.disk == nil {
		return math.MaxInt
	}
	return int(diskspace.BlockUnits * max(s.disk.Unit(), diskspace.Unit(s.free.Load())))
}

// Request reports whether a write of a size fits. Otherwise the next steps of the pruner try to free space for it.
func (s *Space) Request(size int) bool {
	if s.disk == nil {
		return true
	}

	needed := copiesPerWrite * uint64(size)
	if v := s.disk.Volume(); v.Size > 0 && v.Free < s.reserve.Load()/haltDivisor+needed {
		s.awaited.Store(needed)
		return false
	}

	s.awaited.Store(0)
	return true
}

// CheckRecords returns an error while the node must not accept records.
func (s *Space) CheckRecords() error { return *s.shortage.Load() }

// CheckBlocks returns an error while the node cannot store blocks, and pruning does not help.
func (s *Space) CheckBlocks() error {
	if err := s.CheckRecords(); errors.Is(err, errFull) {
		return err
	}
	return nil
}

// Warning describes a shortage that pruning cannot end, or is empty.
func (s *Space) Warning() string {
	if err := s.CheckRecords(); errdefs.KindOf(err) == errdefs.Unavailable {
		return err.Error()
	}
	return ""
}

// canWrite reports whether there is space for deletions, which are writes too.
func (s *Space) canWrite() bool {
	if s.disk == nil {
		return true
	}

	v := s.disk.Volume()
	return v.Size == 0 || v.Free >= diskspace.FlushUnits*s.disk.Unit()
}

// step reports whether there was any work. It keeps the blocks from the height needed on.
func (s *Space) step(needed uint64) (bool, error) {
	if s.disk == nil {
		return false, nil
	}
	if s.roundBytes > 0 && s.canWrite() {
		return true, s.pruneBlock(needed)
	}
	s.roundBytes = 0

	m, err := s.measure()
	if err != nil {
		return false, err
	}

	head, earliest := s.store.Head(), s.store.EarliestHeight()
	// New blocks hide what a round has freed, so only rounds on a chain that stands still count as futile.
	if head > s.roundHead || m.hasGainedSince(s.roundStart) {
		s.futileRounds = 0
	}

	canShrink := m.ShrinksAt > 0 && s.futileRounds < maxFutileRounds
	isShort := m.isBelow(1) && s.canWrite()
	canReclaim := isShort && earliest > s.reclaimed && m.Pruned >= s.disk.Unit()
	canPrune := isShort && !s.isArchive && canShrink && m.isWorthPruning()
	s.report(m, canReclaim || canPrune)

	isDue := head > s.roundHead || m.isBelow(rejectDivisor) // an idle chain needs no reserve
	switch {
	case canReclaim:
		return true, s.reclaim()
	case canPrune && m.ShrinksAt <= needed && isDue:
		s.startRound(m)
		return true, nil
	}
	return false, nil
}

// measurement is the state of the volume, in bytes.
type measurement struct {
	diskspace.Usage
	free, reserve, awaited uint64
}

// isBelow reports whether less than a part of the reserve would be free after the write that waits.
func (m measurement) isBelow(divisor uint64) bool { return m.free < m.reserve/divisor+m.awaited }

// hasGainedSince reports whether more space is free, or the store is smaller. Other programs can take what it frees.
func (m measurement) hasGainedSince(before measurement) bool {
	return m.free > before.free || m.Total+before.Obsolete < before.Total+m.Obsolete
}

// isWorthPruning is false if the blocks are too small to make a difference.
func (m measurement) isWorthPruning() bool {
	pruned := m
	pruned.free += m.Blocks

	if m.isBelow(haltDivisor) {
		return !pruned.isBelow(haltDivisor)
	}
	return m.Blocks > m.reserve/minHistoryDivisor || m.isBelow(rejectDivisor) && !pruned.isBelow(rejectDivisor)
}

// measure reads the usage of the store only if the free space may be too little.
func (s *Space) measure() (m measurement, err error) {
	v, unit := s.disk.Volume(), s.disk.Unit()
	if v.Size == 0 {
		return m, nil
	}

	m = measurement{free: v.Free, reserve: diskspace.Reserve(v, unit, v.Size, s.nodes), awaited: s.awaited.Load()}
	if m.isBelow(1) {
		m.Usage, err = s.disk.Usage()
		m.free = s.disk.Volume().Free + m.Obsolete
		m.reserve = diskspace.Reserve(v, unit, m.Total, s.nodes)
	}

	s.free.Store(v.Free)
	s.reserve.Store(m.reserve)
	return m, err
}

func (s *Space) report(m measurement, canFree bool) {
	var shortage error
	switch {
	case !m.isBelow(rejectDivisor):
	case canFree:
		shortage = errPruning
	case m.isBelow(haltDivisor):
		shortage = errFull
	default:
		shortage = errAlmostFull
	}

	before := s.Warning()
	s.shortage.Store(&shortage)

	switch warning := s.Warning(); warning {
	case before:
	case "":
		s.log.Info("the volume has space again", "freeBytes", m.free)
	default:
		s.log.Warn(warning, "freeBytes", m.free, "neededBytes", m.reserve/rejectDivisor+m.awaited)
	}
}

func (s *Space) startRound(m measurement) {
	s.roundHead = s.store.Head()
	s.roundStart = m
	s.futileRounds++
	s.roundBytes = max(1, min(m.Blocks, m.reserve)/roundDivisor)

	if !s.isLogged {
		s.isLogged = true
		s.log.Warn("the volume is too small for storage.keepBlocks, keeping fewer blocks", "freeBytes", m.free, "maxBytes", m.Total)
	}
}

func (s *Space) pruneBlock(needed uint64) error {
	block, certificate, err := s.store.Block(s.store.EarliestHeight())
	if err != nil && !errors.Is(err, store.ErrNotFound) { // state sync can delete it
		return err
	}
	s.roundBytes -= min(s.roundBytes, uint64(len(block)+len(certificate)))
	if s.store.EarliestHeight()+1 < s.roundStart.ShrinksAt {
		s.roundBytes = max(s.roundBytes, 1) // the round would free nothing yet
	}

	pruned, err := chain.NewHistory(s.store).Prune(1, needed)
	if err != nil || pruned && s.roundBytes > 0 {
		return err
	}

	s.roundBytes = 0
	return s.reclaim()
}

func (s *Space) reclaim() error {
	s.reclaimed = s.store.EarliestHeight()
	return s.disk.Reclaim()
}
