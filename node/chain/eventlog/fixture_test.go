package eventlog_test

import (
	"bytes"
	"log/slog"
	"slices"
	"sync"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/eventlog"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// source has a block with three chunks.
var source = sync.OnceValue(func() *testchain.Chain { return testchain.EventChain(3, 130) })

type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// fixture is the chain and the events of a node.
type fixture struct {
	t      failer
	source *testchain.Chain
	db     store.Store
	chain  *chain.Chain
	log    *eventlog.Log // nil while an older program runs
}

func newFixture(t failer, source *testchain.Chain) *fixture {
	f := &fixture{t: t, source: source, db: store.NewMemory().Store}
	f.start()

	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatalf("%v", err)
	}
}

func (f *fixture) start() {
	var err error
	f.chain, err = chain.Open(f.source.Genesis, f.db)
	f.must(err)

	f.log, err = eventlog.Open(eventlog.Config{
		Genesis: f.source.Genesis, Network: f.source.State.Network(), Store: f.db, Logger: slog.New(slog.DiscardHandler),
	})
	f.must(err)
}

func (f *fixture) startOlderProgram() {
	var err error
	f.chain, err = chain.Open(f.source.Genesis, olderStore{f.db})
	f.must(err)
	f.log = nil
}

// olderStore makes a chain behave like that of a release without events: it neither sees nor changes their entries.
type olderStore struct{ store.Store }

func isOfEvents(key []byte) bool { return bytes.HasPrefix(key, []byte(eventlog.Prefix)) }

func withoutEvents(changes []store.Change) []store.Change {
	return slices.DeleteFunc(changes, func(c store.Change) bool { return isOfEvents(c.Key) })
}

func (s olderStore) Meta(key []byte) ([]byte, bool, error) {
	if isOfEvents(key) {
		return nil, false, nil
	}
	return s.Store.Meta(key)
}

func (s olderStore) PutMeta(changes ...store.Change) error {
	return s.Store.PutMeta(withoutEvents(changes)...)
}

func (s olderStore) Commit(heights ...store.Commit) error {
	for i := range heights {
		heights[i].Meta = withoutEvents(heights[i].Meta)
	}
	return s.Store.Commit(heights...)
}

func (s olderStore) InstallSnapshot(i store.InstalledSnapshot) error {
	i.DropPrefixes = slices.DeleteFunc(i.DropPrefixes, isOfEvents)
	return s.Store.InstallSnapshot(i)
}

// commit adds up to a number of blocks.
func (f *fixture) commit(blocks int) {
	rest := f.source.Blocks[f.db.Head():]

	for _, b := range rest[:min(blocks, len(rest))] {
		var records []types.VerifiedRecord
		for _, r := range b.Records {
			records = append(records, types.AssumeRecordVerified(r))
		}

		executed, err := f.chain.Next().Execute(b.Header, records)
		f.must(err)
		f.must(f.chain.Advance(chain.DecidedBlock{ExecutedBlock: executed, Raw: b.Encode(), Certificate: b.Certificate}))
	}

	_, err := f.chain.Persist(func([]chain.DecidedBlock) {})
	f.must(err)
}

func (f *fixture) prune(blocks int) {
	for range blocks {
		_, err := f.chain.Prune(1)
		f.must(err)
	}
}

// stateSync installs the state of a height below the newest one of the source.
func (f *fixture) stateSync(height uint64) {
	state, err := ledger.New(f.source.Genesis)
	f.must(err)
	f.must(f.db.StageSnapshot(state.Entries()...))
	for _, b := range f.source.Blocks[:height] {
		f.must(f.db.StageSnapshot(b.Changes...))
	}

	f.must(f.chain.InstallSnapshot(&f.source.Blocks[height-1].Header, f.source.Blocks[height].Header.State, func() {}))
}

// work does up to a number of steps.
func (f *fixture) work(steps int) {
	for busy := true; busy && steps > 0; steps-- {
		var err error
		busy, err = f.log.Step()
		f.must(err)
	}
}

func (f *fixture) query(q message.EventQuery) (message.EventPage, error) {
	return f.log.Query(eventlog.Head{Height: f.db.Head(), Staking: f.chain.State().Staking()}, q)
}

// readAll follows the cursors to the end.
func (f *fixture) readAll(q message.EventQuery) (events []message.ChainEvent, index message.IndexStatus) {
	f.t.Helper()

	for {
		page, err := f.query(q)
		f.must(err)
		if q.Limit > 0 && len(page.Events) > q.Limit {
			f.t.Fatalf("a page has %d events, and the limit is %d", len(page.Events), q.Limit)
		}

		events = append(events, page.Events...)
		if q.Cursor = page.Next; q.Cursor == "" {
			return events, page.Index
		}
	}
}

// entries returns the number of stored entries of events.
func (f *fixture) entries() int {
	chunks, err := f.db.MetaRange([]byte(eventlog.Prefix+"c"), nil, 1<<30)
	f.must(err)
	postings, err := f.db.MetaRange([]byte(eventlog.Prefix+"p"), nil, 1<<30)
	f.must(err)

	return len(chunks) + len(postings)
}

func between(events []message.ChainEvent, from, to uint64) []message.ChainEvent {
	return selected(events, func(e message.ChainEvent) bool { return from <= e.Height && e.Height <= to })
}

func selected(events []message.ChainEvent, matches func(message.ChainEvent) bool) (list []message.ChainEvent) {
	for _, e := range events {
		if matches(e) {
			list = append(list, e)
		}
	}

	return list
}
