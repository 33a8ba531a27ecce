// Package index finds the records of an account, the block with a hash, and the blocks that are not empty.
//
// It is an inverted index that follows the chain in the background. It consists of segments, each for a range
// of blocks. The newest one is in memory. A full segment is stored atomically, with one key per account instead
// of one per record, and is deleted when its last block is pruned. After a restart or a crash, the index reads
// the blocks above its stored segments again. This also covers blocks that a program without an index has
// added. Blocks that are older than the index are added from the newest to the oldest.
package index

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Chain provides the blocks that clients see. It has the newest ones in memory, already decoded.
type Chain interface {
	Head() uint64
	Block(ctx context.Context, height uint64) (*types.Block, *types.Certificate, error)
	WaitBlockOrOlder(ctx context.Context, height, earliest uint64) error
}

// Index is the index of a chain. It is safe for concurrent use.
type Index struct {
	network       types.Hash
	chain         Chain
	store         store.Store
	segmentBlocks uint64

	// Run is the only writer. It never holds the lock while it uses the disk.
	mu       sync.RWMutex
	first    uint64        // the stored segments cover the blocks from here to newest, unless they are pruned
	newest   *segment      // not stored yet
	advanced chan struct{} // closed when newest.last changes

	// Of Run alone:
	backfill  *segment // the blocks directly below first; nil: none
	keepUntil uint64   // no stored segment ends below this height
}

// Open returns the index in a store. Run keeps it current.
func Open(network types.Hash, chain Chain, db store.Store) (*Index, error) {
	value, ok, err := db.Meta([]byte(rangeKey))
	if err != nil {
		return nil, err
	}

	last := chain.Head()
	first := last + 1
	if ok {
		first, last, err = decodeRange(value)
	} else {
		err = db.PutMeta(encodeRange(first, last))
	}
	if err != nil {
		return nil, err
	}

	if first, err = firstCoveredHeight(db, first, last); err != nil {
		return nil, err
	}

	return &Index{
		network:       network,
		chain:         chain,
		store:         db,
		segmentBlocks: maxSegmentBlocks,
		first:         first,
		newest:        newSegment(last + 1),
		advanced:      make(chan struct{}),
	}, nil
}

// firstCoveredHeight corrects the beginning of the stored range, which the deletion of a segment does not update. The
// blocks of that segment can return through backfill.
func firstCoveredHeight(db store.Store, first, last uint64) (uint64, error) {
	entries, err := db.MetaRange([]byte(segmentPrefix), nil, 1)
	if err != nil || len(entries) == 0 {
		return last + 1, err
	}

	oldest := storedSegment(entries[0])
	if _, err := oldest.last(); err != nil {
		return 0, err
	}
	return max(first, oldest.first()), nil
}

// maxBackgroundWork is how long Run works on old blocks before it pauses for as long. It thus uses at most half
// a core for them.
const maxBackgroundWork = 10 * time.Millisecond

// Run follows the chain until ctx ends or the chain stops. After an error it tries again with the next block.
func (x *Index) Run(ctx context.Context, log *slog.Logger) {
	var logged string
	var worked time.Duration

	for ctx.Err() == nil {
		head := x.chain.Head()
		earliest := x.store.EarliestHeight()
		isCurrent := x.newest.last >= head
		start := time.Now()

		busy, err := x.step(ctx)
		if err != nil && err.Error() != logged {
			logged = err.Error()
			log.Warn("cannot update the index", "error", err)
		}

		switch {
		case err != nil || !busy:
			if x.chain.WaitBlockOrOlder(ctx, head+1, earliest) != nil {
				return
			}
		case isCurrent:
			worked += time.Since(start)
		}

		if worked >= maxBackgroundWork {
			select {
			case <-time.After(worked):
			case <-ctx.Done():
			}
			worked = 0
		}
	}
}

// step does the most urgent piece of work, and reports whether there was any.
func (x *Index) step(ctx context.Context) (busy bool, err error) {
	switch earliest := x.store.EarliestHeight(); {
	case x.newest.last+1 < earliest: // after state sync, or if pruning was faster
		x.advance(func() {
			x.first = earliest
			x.newest = newSegment(earliest)
		})
		x.backfill = nil
	case x.newest.isFull(x.segmentBlocks):
		err = x.storeNewest()
	case x.newest.last < x.chain.Head():
		err = x.addNext(ctx)
	case x.first > earliest:
		err = x.addOlder(ctx, earliest)
	default:
		x.backfill = nil
		return x.prune(earliest)
	}

	if errdefs.KindOf(err) == errdefs.Pruned {
		return true, nil // the next step sees the new earliest block
	}
	return true, err
}

// advance applies a change, and wakes the callers of Wait.
func (x *Index) advance(change func()) {
	x.mu.Lock()
	defer x.mu.Unlock()

	change()
	close(x.advanced)
	x.advanced = make(chan struct{})
}

func (x *Index) addNext(ctx context.Context) error {
	b, _, err := x.chain.Block(ctx, x.newest.last+1)
	if err != nil {
		return err
	}

	x.advance(func() { x.newest.add(b) })
	return nil
}

func (x *Index) storeNewest() error {
	if err := x.store.PutMeta(append(x.newest.encode(), encodeRange(x.first, x.newest.last))...); err != nil {
		return err
	}
	x.advance(func() { x.newest = newSegment(x.newest.last + 1) })

	// The index must not grow without bound if it never catches up with the chain.
	_, err := x.prune(x.store.EarliestHeight())
	return err
}

// addOlder adds a block to the segment below the index, or stores that segment.
func (x *Index) addOlder(ctx context.Context, earliest uint64) error {
	if x.backfill == nil {
		// Segments from before a state sync would overlap the new ones.
		if deleted, err := x.prune(x.first); deleted || err != nil {
			return err
		}
		x.backfill = newSegment(x.first)
	}
	s := x.backfill

	if s.first > earliest && !s.isFull(x.segmentBlocks) {
		b, _, err := x.chain.Block(ctx, s.first-1)
		if err == nil {
			s.add(b)
		}
		return err
	}

	if err := x.store.PutMeta(append(s.encode(), encodeRange(s.first, x.newest.first-1))...); err != nil {
		return err
	}

	x.advance(func() { x.first = s.first })
	x.backfill = nil
	x.keepUntil = 0
	return nil
}

// prune deletes the oldest segment if all its blocks are pruned, and reports whether it did.
func (x *Index) prune(earliest uint64) (bool, error) {
	if !isSegmentPruned(x.keepUntil, earliest) {
		return false, nil
	}

	entries, err := x.store.MetaRange([]byte(segmentPrefix), nil, 1)
	if err != nil || len(entries) == 0 {
		return false, err
	}

	oldest := storedSegment(entries[0])
	x.keepUntil, err = oldest.last()
	if err != nil || !isSegmentPruned(x.keepUntil, earliest) {
		return false, err
	}

	if x.first <= x.keepUntil { // backfill can bring the blocks back
		x.advance(func() { x.first = x.keepUntil + 1 })
		x.backfill = nil
	}
	return true, x.store.PutMeta(oldest.deletions()...)
}

// Wait waits until the index has the block that is the newest one at the time of the call.
func (x *Index) Wait(ctx context.Context) error {
	head := x.chain.Head()

	for {
		x.mu.RLock()
		last := x.newest.last
		advanced := x.advanced
		x.mu.RUnlock()

		if last >= head {
			return nil
		}

		select {
		case <-advanced:
		case <-ctx.Done():
			return errdefs.Unavailable.Errorf("the index has reached block %d of %d: try again, or use another node",
				last, head)
		}
	}
}

// Status returns the range of the index.
func (x *Index) Status() message.IndexStatus {
	x.mu.RLock()
	defer x.mu.RUnlock()

	earliest := x.store.EarliestHeight()
	from := max(x.first, earliest)

	return message.IndexStatus{From: from, Head: x.newest.last, Complete: from == 1, Building: from > earliest}
}
