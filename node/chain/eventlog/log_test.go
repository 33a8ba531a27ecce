package eventlog_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

// seeded names the seed in a failure.
type seeded struct {
	*testing.T
	seed uint64
}

func (t seeded) Fatalf(format string, args ...any) {
	t.Helper()
	t.T.Fatalf("seed %d: %s", t.seed, fmt.Sprintf(format, args...))
}

// history is a node that has executed all blocks. Its losses come from later events, and those of others from a state.
type history struct {
	queries []message.EventQuery
	events  [][]message.ChainEvent
	entries []int // stored up to each height
}

func newHistory(t *testing.T, source *testchain.Chain) *history {
	h := &history{queries: make([]message.EventQuery, 2), entries: []int{0}}
	h.queries[1].Account = testchain.Account("anna")

	f := newFixture(t, source)
	for range source.Blocks {
		f.commit(1)
		h.entries = append(h.entries, f.entries())
	}
	for _, q := range h.queries {
		events, _ := f.readAll(q)
		h.events = append(h.events, events)
	}

	return h
}

// check compares the heights that a node claims to have, and returns them.
func (h *history) check(f *fixture) (index message.IndexStatus) {
	f.t.Helper()

	for i, q := range h.queries {
		var got []message.ChainEvent
		got, index = f.readAll(q)
		if want := between(h.events[i], index.From, index.Head); !reflect.DeepEqual(got, want) {
			f.t.Fatalf("the events of %+v are %+v, want %+v", index, got, want)
		}
	}

	if index.From > 1 {
		want := map[bool]errdefs.Kind{false: errdefs.Pruned, true: errdefs.Unavailable}[index.Building]
		for _, q := range []message.EventQuery{{From: index.From - 1}, {To: index.From - 1}} {
			if _, err := f.query(q); errdefs.KindOf(err) != want {
				f.t.Fatalf("%+v with the events of %+v: %v", q, index, err)
			}
		}
	}

	return index
}

// Programs with and without events take turns on one store. Both add, prune and replace blocks at any moment.
func TestEventsFollowTheBlocks(t *testing.T) {
	short := testchain.EventChain(3, 1)
	h := newHistory(t, short)

	first := suitetest.FirstSeed(t)
	for seed := first; seed < first+suitetest.ByTier[uint64](t, 12, 100); seed++ {
		r := rand.New(rand.NewPCG(seed, 0))
		f := newFixture(seeded{t, seed}, short)

		for range 16 {
			f.changeAtRandom(r, seed%3 != 0)
			if f.log != nil {
				h.check(f)
			}
		}

		for range 2 { // a start after several interrupted ones derives nothing
			f.start()
			f.work(math.MaxInt)
		}

		index, earliest := h.check(f), f.db.EarliestHeight()
		if index.Building || index.Complete != (earliest == 1) || f.log.FirstNeededHeight() != math.MaxUint64 {
			f.t.Fatalf("in the end, the blocks begin with %d, and the events are %+v", earliest, index)
		}
		if most := h.entries[index.Head] - h.entries[earliest-1]; f.entries() > most {
			f.t.Fatalf("the blocks %d to %d have %d entries, want at most %d", earliest, index.Head, f.entries(), most)
		}
	}
}

func (f *fixture) changeAtRandom(r *rand.Rand, losesBlocks bool) {
	switch action, head := r.IntN(16), f.db.Head(); {
	case action < 6:
		f.commit(1 + r.IntN(8))
	case action < 8:
		f.startOlderProgram()
	case action < 11:
		f.start()
	case action < 13 && losesBlocks:
		f.prune(1 + r.IntN(8))
	case action == 13 && losesBlocks && head < 30:
		f.stateSync(head + 1 + r.Uint64N(5))
	case f.log != nil:
		f.work(1 + r.IntN(12))
	}
}

func TestBackfillReportsItsProgress(t *testing.T) {
	f := newFixture(t, source())
	f.startOlderProgram()
	f.commit(20)

	expect := func(want message.IndexStatus, needed uint64) {
		t.Helper()
		if _, got := f.readAll(message.EventQuery{}); got != want || f.log.FirstNeededHeight() != needed {
			t.Fatalf("the events are %+v, want %+v; block %d is needed", got, want, f.log.FirstNeededHeight())
		}
	}

	f.start() // executes the newest block again
	f.work(5)
	expect(message.IndexStatus{From: 20, Head: 20, Building: true}, 1)

	f.start()
	f.commit(1)
	f.work(math.MaxInt)
	expect(message.IndexStatus{From: 1, Head: 21, Complete: true}, math.MaxUint64)

	f.start()
	expect(message.IndexStatus{From: 1, Head: 21, Complete: true}, math.MaxUint64)
}

// A node that runs out of memory in each backfill gets to run without one.
func TestInterruptedBackfillIsPostponed(t *testing.T) {
	f := newFixture(t, source())
	f.startOlderProgram()
	f.commit(20)

	for i, want := range []bool{true, true, false, true} {
		f.start()
		f.work(1)
		if _, got := f.readAll(message.EventQuery{}); got.Building != want || got.From != 20 {
			t.Errorf("after start %d, the events are %+v", i+1, got)
		}
	}
}

func TestBlockWithoutEventsAddsNoEntry(t *testing.T) {
	c := testchain.New(testchain.StakingGenesisOf(3))
	c.AddUntil(3) // with rewards

	f := newFixture(t, c)
	f.commit(3)
	if f.entries() != 0 {
		t.Errorf("there are %d entries", f.entries())
	}
}
