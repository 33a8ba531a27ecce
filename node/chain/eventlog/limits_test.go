package eventlog

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// countingStore counts lookups, and calls a function before each.
type countingStore struct {
	store.Store
	lookups  int
	onLookup func()
}

func (s *countingStore) MetaRange(prefix, from []byte, limit int) ([]store.Change, error) {
	if s.lookups++; s.onLookup != nil {
		s.onLookup()
	}
	return s.Store.MetaRange(prefix, from, limit)
}

// newLogOf returns a log in which each block has the events that a function returns. The blocks are empty.
func newLogOf(t *testing.T, blocks uint64, eventsOf func(height uint64) []staking.Event) (*Log, *countingStore) {
	db := &countingStore{Store: store.NewMemory().Store}

	var w Writer
	for height := uint64(1); height <= blocks; height++ {
		meta := w.Add(&types.Header{Height: height, Time: 1}, eventsOf(height))
		if err := db.Commit(store.Commit{Height: height, Meta: meta}); err != nil {
			t.Fatal(err)
		}
	}

	return &Log{store: db}, db
}

func mustQuery(t *testing.T, l *Log, q message.EventQuery) message.EventPage {
	t.Helper()

	page, err := l.Query(Head{Height: l.store.Head()}, q)
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func payoutOf(height uint64) []staking.Event {
	owner := types.PublicKey{1, byte(height), byte(height >> 8)}
	return []staking.Event{{Kind: staking.EventPayout, Name: "bob", Account: owner}}
}

func TestWorkOfAPageIsLimited(t *testing.T) {
	const blocks = 2 * maxPageWork / (1 + chunkWork)
	l, db := newLogOf(t, blocks, payoutOf)

	for _, newest := range []bool{false, true} {
		q := message.EventQuery{Newest: newest}
		q.Account = types.KeyedAccount(payoutOf(1000)[0].Account)

		db.lookups = 0
		if page := mustQuery(t, l, q); len(page.Events) != 1 || page.Next != "" || db.lookups > 5 {
			t.Errorf("the events of an account took %d lookups: %+v", db.lookups, page)
		}

		q.EventFilter = message.EventFilter{Validator: "alice", Kinds: []message.EventKind{message.EventPayout}}
		db.lookups = 0
		if page := mustQuery(t, l, q); len(page.Events) != 0 || page.Next == "" || db.lookups > maxPageWork+100 {
			t.Errorf("a page without a match took %d lookups: %+v", db.lookups, page)
		}
	}
}

func TestSizeOfAPageIsLimited(t *testing.T) {
	name := strings.Repeat("a", types.MaxNameBytes)
	weights := staking.Event{Kind: staking.EventWeights, Weights: make([]staking.WeightChange, 2*types.MaxValidators)}
	for i := range weights.Weights {
		weights.Weights[i] = staking.WeightChange{Name: name, Previous: types.MaxAmount, Weight: types.MaxAmount}
	}

	l, _ := newLogOf(t, 60, func(uint64) []staking.Event { return []staking.Event{weights} })
	page := mustQuery(t, l, message.EventQuery{Limit: message.MaxEvents})

	if text, _ := json.Marshal(page); len(text) > 2<<20 || len(page.Events) == 0 || page.Next == "" {
		t.Errorf("a page has %d events in %d bytes, and the cursor %q", len(page.Events), len(text), page.Next)
	}
}

func TestPruningDuringAQuery(t *testing.T) {
	for _, from := range []uint64{0, 1} {
		l, db := newLogOf(t, 9, payoutOf)
		db.onLookup = func() {
			if height := db.EarliestHeight(); height <= 3 {
				deletions, _ := Deletions(db, height)
				if err := db.Prune(store.PrunedBlock{Height: height, Meta: deletions}); err != nil {
					t.Fatal(err)
				}
			}
		}

		page, err := l.Query(Head{Height: 9}, message.EventQuery{From: from})
		hasTheRest := page.Index.From == 4 && len(page.Events) == 6
		if from == 1 && errdefs.KindOf(err) != errdefs.Pruned || from == 0 && !hasTheRest {
			t.Errorf("from %d: %+v, %v", from, page, err)
		}
	}
}

func TestInvalidCursors(t *testing.T) {
	l, _ := newLogOf(t, 3, payoutOf)
	valid := encodeCursor(l.network, positionOf(2, 0))

	for cursor, want := range map[string]string{
		valid[2:]: "was not issued",
		"next":    "was not issued",
		encodeCursor(types.Hash{1}, positionOf(2, 0)): "another network",
		encodeCursor(l.network, positionOf(4, 0)):     "has only reached block 3",
	} {
		_, err := l.Query(Head{Height: 3}, message.EventQuery{Cursor: cursor})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("cursor %s: got %v, want %q", cursor, err, want)
		}
	}
}

func FuzzChunk(f *testing.F) {
	source := testchain.EventChain(3, 1)
	db := store.NewMemory().Store
	if err := source.Commit(db); err != nil {
		f.Fatal(err)
	}

	b := backfill{genesis: source.Genesis, store: db, last: db.Head()}
	for !b.isDone() {
		if err := b.executeNext(); err != nil {
			f.Fatal(err)
		}
	}
	for _, entry := range b.batch {
		if len(entry.Value) > 0 {
			f.Add(entry.Value)
		}
	}

	f.Fuzz(func(t *testing.T, value []byte) {
		if c, err := decodeChunk(1, value); err == nil && !bytes.Equal(c.encode(), value) {
			t.Errorf("%x is encoded again as %x", value, c.encode())
		}
	})
}

func FuzzCursor(f *testing.F) {
	network := types.SumHash(nil)
	f.Add(encodeCursor(network, positionOf(maxHeight, maxIndex)))
	f.Add(encodeCursor(network, 0))

	f.Fuzz(func(t *testing.T, cursor string) {
		p, err := decodeCursor(network, cursor)
		if err == nil && (p.height() == 0 || !strings.EqualFold(encodeCursor(network, p), cursor)) {
			t.Errorf("%q is accepted as the position %x", cursor, p)
		}
	})
}
