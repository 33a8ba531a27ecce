package pruning

import (
	"sync/atomic"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/store/diskspace"
)

// Backfill adds blocks at the end at which the pruner deletes them. Both run on one goroutine, and three rules keep
// them from undoing each other's work:
//
//   - Backfill stops at the floor, and the pruner deletes a block by number only below it.
//   - A block that is deleted for its size raises the floor until the next start.
//   - Backfill adds only blocks that fit the limit in bytes, and that leave more than the reserve of the volume free.

// floor is the lowest height whose block the node should keep. It never falls.
type floor struct {
	store      store.Store
	keepBlocks uint64
	unfit      atomic.Uint64 // the blocks up to this height have found no room
}

func (f *floor) height() uint64 { return floorHeight(f.store.Head(), f.keepBlocks, f.unfit.Load()) }

// exclude raises the floor above a block.
func (f *floor) exclude(height uint64) { f.unfit.Store(max(f.unfit.Load(), height)) }

func floorHeight(head, keepBlocks, unfit uint64) uint64 {
	if isArchive := keepBlocks == 0; isArchive || head <= keepBlocks {
		return unfit + 1
	}
	return max(unfit, head-keepBlocks) + 1
}

// Floor returns the lowest height whose block the node should keep. It is safe for concurrent use.
func (p *Pruner) Floor() uint64 { return p.floor.height() }

// IsCounting reports whether the size of the stored blocks is not known yet. Admit must wait for it.
func (p *Pruner) IsCounting() bool { return p.limitsSize() && p.size.next <= p.store.Head() }

func (p *Pruner) limitsSize() bool { return p.keepBlocks > 0 && p.size.limit > 0 }

// Admit reports whether the next block below the stored and the admitted ones fits the limit in bytes. If so, it counts
// as stored. Otherwise the floor rises above it.
func (p *Pruner) Admit(b store.Commit) bool {
	if !p.limitsSize() {
		return true
	}

	size, err := storedSize(b.Block, b.Certificate)
	if err != nil || p.size.total+size > p.size.limit {
		p.floor.exclude(b.Height)
		return false
	}

	p.size.addOlder(b.Height, size)
	return true
}

// HasSpareSpace reports whether the volume has room for old blocks of a size.
func (p *Pruner) HasSpareSpace(size int) (bool, error) {
	s := p.Space
	if !s.hasVolume {
		return true, nil
	}

	// As in measure, the usage of the store is read only if the largest possible reserve does not fit.
	v, unit := s.store.Volume(), s.store.Unit()
	needed := copiesPerWrite * uint64(size)
	if fitsBackfill(v, diskspace.Reserve(v, unit, v.Size, s.nodes), needed) {
		return true, nil
	}

	usage, err := s.store.Usage()
	return fitsBackfill(v, diskspace.Reserve(v, unit, usage.Total, s.nodes), needed), err
}
