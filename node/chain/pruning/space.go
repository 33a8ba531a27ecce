package pruning

import (
	"errors"
	"log/slog"
	"math"
	"sync/atomic"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/store/diskspace"
)

const (
	// copiesPerWrite counts the log and the table.
	copiesPerWrite = 2
	// copiesPerRequest adds the table of the write before, which the store may not have flushed yet.
	copiesPerRequest = copiesPerWrite + 1
)

// Space watches the reserve of free space on the volume, and stops the node before that is used up. Its exported methods
// are safe for concurrent use.
type Space struct {
	store store.Store
	log   *slog.Logger
	nodes uint64

	keepBlocks uint64
	hasVolume  bool // false for a store in memory, or if the size of the volume is unknown

	reserve  atomic.Uint64 // bytes
	awaited  atomic.Uint64 // bytes for the write that waits
	shortage atomic.Pointer[error]
	volume   atomic.Pointer[diskspace.Volume] // at the last step; it is stored after the shortage that it causes

	reclaimed uint64 // the earliest height at the last Reclaim; only step uses it
}

func newSpace(c Config) *Space {
	s := &Space{store: c.Store, log: c.Logger, nodes: uint64(c.Peers) + 1, keepBlocks: c.Storage.KeepBlocks, reclaimed: 1}
	s.shortage.Store(new(error))

	volume := c.Store.Volume()
	s.volume.Store(&volume)
	if volume.Size > 0 {
		s.hasVolume = true
		s.reserve.Store(diskspace.Reserve(volume, c.Store.Unit(), 0, s.nodes))
	}

	// A node above its bound must never look ready, or a rollout would restart the next one.
	if volume.IsBounded {
		if m, err := s.measure(); err == nil { // the first step reports an error
			s.report(m, m.shortage(false))
		}
	}
	return s
}

// Volume returns the last measurement. Later calls of CheckRecords and CheckBlocks reflect it.
func (s *Space) Volume() diskspace.Volume { return *s.volume.Load() }

// IsLimited reports whether the store is on a volume. Other programs can fill that at any time.
func (s *Space) IsLimited() bool { return s.hasVolume }

// MaxBlockBytes returns the size of the largest block that suits the volume. The unit of the store is that of its start,
// but the volume can grow.
func (s *Space) MaxBlockBytes() int {
	if !s.hasVolume {
		return math.MaxInt
	}
	return int(diskspace.BlockUnits * max(s.store.Unit(), diskspace.Unit(s.Volume().Free)))
}

// Request reports whether a write of a size fits. Otherwise the next steps of the pruner try to free space for it.
func (s *Space) Request(size int) bool {
	if !s.hasVolume {
		return true
	}

	needed := copiesPerRequest * uint64(size)
	if !fitsWrite(s.store.Volume(), s.reserve.Load(), needed) {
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
	if err := s.CheckRecords(); errors.Is(err, errFull) || errors.Is(err, errFullWithCheckpoints) || errors.Is(err, errAtBound) {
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

func (s *Space) canWrite() bool { return !s.hasVolume || canFlush(s.store.Volume(), s.store.Unit()) }

// step measures the volume, and reclaims files if the resulting plan says so.
func (s *Space) step() (spacePlan, error) {
	if !s.hasVolume {
		return spacePlan{}, nil
	}

	m, err := s.measure()
	if err != nil {
		return spacePlan{}, err
	}

	earliest := s.store.EarliestHeight()
	s.reclaimed = min(s.reclaimed, earliest) // after backfill

	plan := planSpace(m, blockRange{earliest: earliest, head: s.store.Head(), keepBlocks: s.keepBlocks, reclaimed: s.reclaimed})
	s.report(m, plan.shortage)
	if !plan.reclaimFiles {
		return plan, nil
	}

	s.reclaimed = earliest
	return plan, s.store.Reclaim()
}

// measure reads the usage of the store only if the free space may be too little.
func (s *Space) measure() (m measurement, err error) {
	v, unit := s.store.Volume(), s.store.Unit()
	if v.Size == 0 {
		return m, nil
	}

	m = measurement{
		volume: v, unit: unit,
		free: v.Free, reserve: diskspace.Reserve(v, unit, v.Size, s.nodes), awaited: s.awaited.Load(),
	}
	if m.lacksReserve() {
		m.Usage, err = s.store.Usage()
		m.volume = s.store.Volume()
		m.free = m.volume.Free
		if !m.volume.IsBounded { // a bound does not count these files in the first place
			m.free += m.Obsolete
		}
		m.reserve = diskspace.Reserve(m.volume, unit, m.Total, s.nodes)
	}

	s.reserve.Store(m.reserve)
	return m, err
}

func (s *Space) report(m measurement, shortage error) {
	before := s.Warning()
	s.shortage.Store(&shortage)
	s.volume.Store(&m.volume)

	switch warning := s.Warning(); warning {
	case before:
	case "":
		s.log.Info("the volume has space again", "freeBytes", m.free)
	default:
		s.log.Warn(warning, "freeBytes", m.free, "neededBytes", m.reserve/rejectDivisor+m.awaited)
	}
}
