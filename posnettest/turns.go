package posnettest

import (
	"bytes"
	"flag"
	"fmt"
	"math"
	"runtime/pprof"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"
)

const (
	// turnTimeout is added to the option Timeout to limit the wait for one other test. If that has called t.Parallel after
	// Use, it is paused until the waiting test ends.
	turnTimeout = 2 * time.Minute
	// deadlockInterval is the time between two checks for a deadlock. It must be seen twice, because a test is briefly
	// neither running nor cleaning up after its last subtest.
	deadlockInterval = 500 * time.Millisecond
)

// turn is one call of Use.
type turn struct {
	lineage
	cleanup <-chan struct{} // is closed when the test begins to clean up
}

// turnQueue gives a shared network to one test at a time, and to its subtests.
type turnQueue struct {
	timeout time.Duration

	mu      sync.Mutex
	holders []*turn // the test whose turn it is, after its parents that also use the network
	waiting []*turn
	changed chan struct{} // is closed and replaced when a turn ends
	failure error         // why no further test can use the network
	wasUsed bool
}

func newTurnQueue(timeout time.Duration) *turnQueue {
	return &turnQueue{timeout: turnTimeout + timeout, changed: make(chan struct{})}
}

// take waits for the turn of a test, and ends it after all later cleanups. A nested turn is within another, as that of a subtest.
func (q *turnQueue) take(t testing.TB) (isNested bool, err error) {
	own := &turn{lineage: lineageOf(t)}
	if own.isKnown { // an imitation of testing.TB may lack the method
		own.cleanup = t.Context().Done()
	}

	q.mu.Lock()
	defer q.mu.Unlock()

	q.waiting = append(q.waiting, own)
	defer func() { q.waiting = without(q.waiting, own) }()

	for len(q.holders) > 0 && !own.isWithin(q.holders[len(q.holders)-1].lineage) {
		if err := q.awaitChange(); err != nil {
			return false, err
		}
	}
	if q.failure != nil {
		return false, q.failure
	}

	q.holders = append(q.holders, own)
	q.wasUsed = true
	t.Cleanup(func() { q.end(own) })
	return len(q.holders) > 1, nil
}

// takeNow is like take, but fails instead of waiting.
func (q *turnQueue) takeNow(t testing.TB) error {
	own := &turn{lineage: lineageOf(t)}

	q.mu.Lock()
	defer q.mu.Unlock()

	for _, holder := range q.holders {
		if !own.isWithin(holder.lineage) {
			return fmt.Errorf("%s uses the network at the same time", holder.name)
		}
	}

	q.holders = append(q.holders, own)
	t.Cleanup(func() { q.end(own) })
	return nil
}

// awaitChange releases the mutex until a turn has ended.
func (q *turnQueue) awaitChange() error {
	changed, start := q.changed, time.Now()

	for wasStuck := false; ; {
		q.mu.Unlock()
		select {
		case <-changed:
		case <-time.After(deadlockInterval):
		}
		q.mu.Lock()

		if changed != q.changed {
			return nil
		}

		holder, slots := q.holders[len(q.holders)-1], parallelSlots()
		isStuck := fillsSlots(q.waiting, holder, slots) && !holder.isCleaningUp() && !isAnyTestCleaningUp()

		switch {
		case isStuck && wasStuck:
			return fmt.Errorf("%s has the shared network and cannot continue, because the tests that wait for it fill all slots of "+
				"-parallel=%d: remove t.Parallel from that test or from its subtests, or raise -parallel", holder.name, slots)
		case time.Since(start) > q.timeout:
			return fmt.Errorf("%s keeps the shared network: remove each t.Parallel that follows its Use, or raise the option Timeout",
				holder.name)
		}
		wasStuck = isStuck
	}
}

// fillsSlots reports whether the waiting tests leave the holder no slot to run in. Tests that a parent starts from several
// goroutines share the slot of that parent.
func fillsSlots(waiting []*turn, holder *turn, slots int) bool {
	filled := map[uintptr]bool{}
	for _, w := range waiting {
		if w.isKnown {
			filled[w.slot] = true
		}
	}

	return holder.isKnown && !filled[holder.slot] && len(filled) >= slots
}

func parallelSlots() int {
	if f := flag.Lookup("test.parallel"); f != nil {
		if slots, err := strconv.Atoi(f.Value.String()); err == nil {
			return slots
		}
	}
	return math.MaxInt // the program is not run by go test
}

func (t *turn) isCleaningUp() bool {
	select {
	case <-t.cleanup:
		return true
	default:
		return false
	}
}

// isAnyTestCleaningUp also knows of subtests that have not called Use. After parallel subtests, a test cleans up without a slot.
func isAnyTestCleaningUp() bool {
	var stacks bytes.Buffer
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 1) // a buffer does not fail

	return bytes.Contains(stacks.Bytes(), []byte("testing.(*common).runCleanup"))
}

func (q *turnQueue) end(own *turn) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.holders = without(q.holders, own)
	close(q.changed)
	q.changed = make(chan struct{})
}

func without(turns []*turn, own *turn) []*turn {
	return slices.DeleteFunc(turns, func(t *turn) bool { return t == own })
}

// refuse fails all later turns, and reports whether there was an earlier one.
func (q *turnQueue) refuse(cause error) (wasUsed bool) {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.failure = cause
	return q.wasUsed
}
