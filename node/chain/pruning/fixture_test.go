package pruning

import (
	"errors"
	"log/slog"
	"math"
	"testing"

	"github.com/posnet/posnet/internal/testkits/chaintest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// fixture is the chain of a node with its pruner.
type fixture struct {
	t       *testing.T
	source  *testchain.Chain
	storage config.Storage
	disk    *store.MemoryDisk

	db     store.Store
	pruner *Pruner
	chain  *chain.Chain
}

func newFixture(t *testing.T, g *genesis.Genesis, storage config.Storage) *fixture {
	f := &fixture{t: t, source: testchain.New(g), storage: storage, disk: store.NewMemoryDisk()}
	f.restart()

	return f
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// restart loses the writes that are not synced.
func (f *fixture) restart() {
	f.t.Helper()
	f.disk.Crash(false)
	f.db = f.disk.Open().Store
	f.pruner = New(Config{
		Genesis: f.source.Genesis, Store: f.db, Storage: f.storage,
		Logger: slog.New(slog.DiscardHandler),
	})

	var err error
	f.chain, err = chain.Open(f.source.Genesis, f.pruner.Store())
	f.must(err)
}

func (f *fixture) commit(records ...*types.Record) {
	f.t.Helper()
	chaintest.Commit(f.t, f.chain, f.source.Add(records...))
}

func (f *fixture) step() bool {
	f.t.Helper()
	busy, err := f.pruner.Step(math.MaxUint64, math.MaxUint64)
	f.must(err)

	return busy
}

func (f *fixture) prune() {
	f.t.Helper()
	for f.step() {
	}
}

func (f *fixture) entries(prefix ...byte) []store.Change {
	f.t.Helper()
	entries, err := f.db.MetaRange(prefix, nil, math.MaxInt)
	f.must(err)

	return entries
}

// storedBytes returns the size of blocks, state and metadata.
func (f *fixture) storedBytes() int {
	total := sizeOf(f.entries())
	f.must(errors.Join(
		f.db.Blocks(0, func(_ uint64, block, certificate []byte) bool {
			total += len(block) + len(certificate)
			return true
		}),
		f.db.State(func(key, value []byte) error {
			total += len(key) + len(value)
			return nil
		}),
	))

	return total
}

func sizeOf(entries []store.Change) int {
	total := 0
	for _, entry := range entries {
		total += len(entry.Key) + len(entry.Value)
	}

	return total
}

// checkKeptBlocks reads everything that the kept blocks refer to.
func (f *fixture) checkKeptBlocks() {
	f.t.Helper()
	for _, b := range f.source.Blocks[f.db.EarliestHeight()-1:] {
		meta, metaErr := f.chain.BlockMeta(b.Header.Height)
		_, participantsErr := f.chain.Participants(meta.Participants)
		_, setErr := f.chain.ValidatorSet(b.Header.Validators)
		_, nextErr := f.chain.ValidatorSet(b.Header.NextValidators)

		if err := errors.Join(metaErr, participantsErr, setErr, nextErr); err != nil {
			f.t.Fatalf("block %d of %d: %v", b.Header.Height, f.db.Head(), err)
		}
	}
}
