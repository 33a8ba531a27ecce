package eventlog_test

import (
	"math"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
)

// interleavingStore calls a function before one of the reads, as if another goroutine ran at that moment.
type interleavingStore struct {
	store.Store
	readsLeft int // including that one
	interject func()
}

func (s *interleavingStore) countRead() {
	if s.readsLeft--; s.readsLeft == 0 {
		s.interject()
	}
}

func (s *interleavingStore) Meta(key []byte) ([]byte, bool, error) {
	s.countRead()
	return s.Store.Meta(key)
}

func (s *interleavingStore) MetaRange(prefix, from []byte, limit int) ([]store.Change, error) {
	s.countRead()
	return s.Store.MetaRange(prefix, from, limit)
}

func (s *interleavingStore) EarliestHeight() uint64 {
	s.countRead()
	return s.Store.EarliestHeight()
}

// A page has all events of the heights that it claims, whatever the node does between two reads of its query.
func TestPageIsRightAtAnyInterleaving(t *testing.T) {
	short := testchain.EventChain(3, 1)
	h := newHistory(t, short)

	changes := map[string]func(*fixture){
		"backfill":   func(f *fixture) { f.work(math.MaxInt) },
		"commit":     func(f *fixture) { f.commit(3) },
		"pruning":    func(f *fixture) { f.prune(12) },
		"state sync": func(f *fixture) { f.stateSync(f.db.Head() + 2) },
	}

	for name, change := range changes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			first := suitetest.FirstSeed(t)
			for seed := first; seed < first+suitetest.ByTier[uint64](t, 20, 100); seed++ {
				h.queryDuring(seeded{t, seed}, short, change)
			}
		})
	}
}

// queryDuring checks a random query on a node that lacks old events, with a change at a random moment of the query.
func (h *history) queryDuring(t seeded, source *testchain.Chain, change func(*fixture)) {
	r := rand.New(rand.NewPCG(t.seed, 0))
	db := &interleavingStore{Store: store.NewMemory().Store}
	f := &fixture{t: t, source: source, db: db}

	f.startOlderProgram()
	f.commit(1 + r.IntN(18))
	f.start()
	f.commit(r.IntN(10))
	if r.IntN(3) == 0 {
		f.work(math.MaxInt)
	}

	i := r.IntN(len(h.queries))
	q := h.queries[i]
	q.Limit = message.MaxEvents
	q.From = uint64(r.IntN(2)) * r.Uint64N(db.Head())

	db.readsLeft = 1 + r.IntN(20)
	db.interject = func() { change(f) }
	page, err := f.query(q)

	if kind := errdefs.KindOf(err); q.From > 0 && (kind == errdefs.Pruned || kind == errdefs.Unavailable) {
		return
	}
	f.must(err)

	want := between(h.events[i], max(q.From, page.Index.From), page.Index.Head)
	if len(page.Events)+len(want) > 0 && !reflect.DeepEqual(page.Events, want) {
		t.Fatalf("%+v returns %d events of %+v, want %d", q, len(page.Events), page.Index, len(want))
	}
	if q.From > 0 && page.Index.From > q.From {
		t.Fatalf("%+v succeeds with the events of %+v", q, page.Index)
	}
}
