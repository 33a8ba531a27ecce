// Package eventlog stores the events of blocks, and finds them.
//
// The events of a block are stored with it, in chunks, and are deleted with it. An inverted index leads from
// accounts, validators and kinds to the chunks. One more entry has the heights that are covered, because a block
// without entries can also be one that an older program has added. Such blocks get their events by re-execution.
package eventlog

import (
	"log/slog"
	"math"
	"sync/atomic"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Config is the configuration of a Log. All fields are required.
type Config struct {
	Genesis *genesis.Genesis
	Network types.Hash
	Store   store.Store
	Logger  *slog.Logger
}

// Log is the events in a store. Queries are safe for concurrent use. Only one goroutine may call Step.
type Log struct {
	network types.Hash
	store   store.Store
	log     *slog.Logger

	backfill   atomic.Pointer[backfill] // nil: none runs
	hasOrphans bool                     // there may be events of pruned blocks
}

// Open returns the log of a chain that is open, and not advancing yet.
func Open(c Config) (*Log, error) {
	l := &Log{network: c.Network, store: c.Store, log: c.Logger, hasOrphans: true}

	status, err := l.Status(c.Store.Head())
	if err != nil || status.Complete || c.Store.EarliestHeight() > 1 {
		return l, err
	}

	// Fetched blocks get no events. After a rollback, release 0.5.0 would delete them, and leave filledKey as it is.
	if _, hasFetched, err := c.Store.Meta([]byte(floorKey)); err != nil || hasFetched {
		return l, err
	}

	mayBegin, err := countAttempt(c.Store)
	switch {
	case err != nil:
	case mayBegin:
		l.backfill.Store(&backfill{genesis: c.Genesis, store: c.Store, last: status.From - 1})
	default:
		l.log.Warn("not deriving the events of old blocks until the next start: earlier attempts were interrupted",
			"attempts", maxAttempts)
	}

	return l, err
}

// Status returns the heights up to a head whose events are stored.
//
// It reads them from the store, so that it is right as soon as state sync has deleted the events.
func (l *Log) Status(head uint64) (message.IndexStatus, error) {
	isFilling := l.backfill.Load() != nil

	newest, err := OpenWriter(l.store)
	var filled uint64
	if err == nil {
		err = readHeights(l.store, filledKey, &filled)
	}

	from := head + 1
	if newest.first > 0 && newest.last >= head {
		from = newest.first
	}
	if from <= filled+1 {
		from = 1
	}

	earliest := l.store.EarliestHeight()
	var floor uint64
	if err == nil { // last, because it is stored before the earliest height falls
		err = readHeights(l.store, floorKey, &floor)
	}
	from = max(from, earliest, floor)

	return message.IndexStatus{From: from, Head: head, Complete: from == 1, Building: isFilling && from > earliest}, err
}

// FirstNeededHeight returns the oldest block that should not be pruned yet. After a restart, re-execution begins
// at the genesis again.
func (l *Log) FirstNeededHeight() uint64 {
	if l.backfill.Load() != nil {
		return 1
	}
	return math.MaxUint64
}

// Step re-executes one old block, or deletes events of pruned ones. It reports whether there was any work.
func (l *Log) Step() (bool, error) {
	b := l.backfill.Load()
	if b == nil {
		return l.deleteOrphans()
	}

	// The node works without old events, so a block that cannot be executed does not stop it.
	if err := b.executeNext(); err != nil {
		l.log.Warn("cannot derive the events of old blocks", "error", err)
		l.backfill.Store(nil)
		return true, nil
	}

	if err := b.storeBatch(); err != nil {
		return false, err
	}
	if b.isDone() {
		l.backfill.Store(nil)
	}

	return true, nil
}

// maxOrphansPerStep is the number of chunks that are deleted with one sync, which takes some milliseconds.
const maxOrphansPerStep = 100

// deleteOrphans deletes the oldest events if their blocks are gone. An older program leaves such events behind, and
// so does a backfill that pruning or state sync overtakes.
func (l *Log) deleteOrphans() (bool, error) {
	if !l.hasOrphans {
		return false, nil
	}

	oldest, err := l.store.MetaRange([]byte(chunkPrefix), nil, maxOrphansPerStep)
	if err != nil {
		return false, err
	}

	deletions, err := orphanDeletions(oldest, l.store.EarliestHeight())
	if err != nil {
		return false, err
	}

	l.hasOrphans = len(deletions) > 0
	if !l.hasOrphans {
		return false, nil
	}
	return true, l.store.PutMeta(deletions...)
}
