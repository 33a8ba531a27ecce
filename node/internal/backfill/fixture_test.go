package backfill

import (
	"log/slog"
	"math"
	"sync"
	"testing"
	"time"

	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/clock"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/internal/blockwire"
	"github.com/posnet/posnet/node/internal/pruning"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/test/chaintest"
	"github.com/posnet/posnet/test/testchain"
)

const head, firstExecuted = 20, 18

// source has protocol version 3. Its validators change several times.
var source = sync.OnceValue(func() *testchain.Chain {
	g := testchain.StakingGenesisOf(3)
	g.Params.Staking.EpochBlocks = 4

	c := testchain.New(g)
	for range head {
		c.Add(c.Delegate("anna", "alice", 10))
	}
	return c
})

var onlyPeer, otherPeer = types.PublicKey{1}, types.PublicKey{2}

// fixture is a node that lacks the blocks below firstExecuted. It is also the clock and the links of its fetcher.
type fixture struct {
	clock.System
	*Fetcher
	t       testing.TB
	db      store.Backfiller
	chain   *chain.Chain
	pruner  *pruning.Pruner
	now     time.Time
	pending []request

	requests, invalid int
	isBehind          bool
	// tamper changes the responses of onlyPeer.
	tamper func([]blockwire.Block) []blockwire.Block
}

func newFixture(t testing.TB, storage config.Storage) *fixture {
	f := &fixture{t: t, db: store.NewMemory().Store.(store.Backfiller), now: testchain.GenesisTime.Std()}
	f.restart(storage)
	chaintest.Commit(t, f.chain, source().Blocks...)

	for range firstExecuted - 1 {
		_, err := f.chain.Prune(1)
		f.must(err)
	}
	return f
}

func (f *fixture) restart(storage config.Storage) {
	g, log := source().Genesis, slog.New(slog.DiscardHandler)
	f.pruner = pruning.New(pruning.Config{Genesis: g, Store: f.db, Storage: storage, Logger: log})

	var err error
	f.chain, err = chain.Open(g, f.pruner.Store())
	f.must(err)

	f.Fetcher, err = New(Config{
		Founders: source().Blocks[0].Set, Store: f.db, Retention: f.pruner, Links: f, Peers: peers.NewTracker(f), Clock: f, Logger: log,
		IsCatchingUp: func() bool { return f.isBehind }, IsDeciding: func() bool { return false },
		Wake: func() {}, OnStored: func(int) {}, OnInvalid: func() { f.invalid++ },
	})
	f.must(err)
	f.connect(onlyPeer, 1)
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *fixture) Now() time.Time { return f.now }

func (f *fixture) Send(to types.PublicKey, _ p2p.Kind, payload []byte) bool {
	from, err := blockwire.DecodeRequest(payload)
	f.must(err)
	f.pending = append(f.pending, request{peer: to, from: from})
	f.requests++

	return true
}

func (f *fixture) connect(peer types.PublicKey, earliest uint64) {
	f.Peers.Connect(peer)
	f.Peers.Report(peer, &peers.Status{Height: head, Earliest: earliest})
}

func encode(b testchain.Block) blockwire.Block {
	return blockwire.Block{Block: b.Encode(), Certificate: b.Certificate.Encode()}
}

func blocksFrom(height uint64) (blocks []blockwire.Block) {
	for _, b := range source().Blocks[height-1:] {
		blocks = append(blocks, encode(b))
	}
	return blocks
}

// work lets a time pass, and then prunes and backfills as the engine does. No peer responds.
func (f *fixture) work(after time.Duration) {
	f.now = f.now.Add(after)

	for busy := true; busy; {
		pruned, err := f.pruner.Step(math.MaxUint64, math.MaxUint64)
		f.must(err)
		stored, err := f.Step()
		f.must(err)
		busy = pruned || stored
	}
}

// run works, and responds to all requests.
func (f *fixture) run() {
	for f.work(0); len(f.pending) > 0; f.work(0) {
		if f.requests > 100 {
			f.t.Fatal("the requests do not end")
		}

		r := f.pending[0]
		f.pending = f.pending[1:]
		blocks := blocksFrom(r.from)
		if f.tamper != nil && r.peer == onlyPeer {
			blocks = f.tamper(blocks)
		}
		f.HandleResponse(r.peer, blockwire.EncodeResponse(blocks))
	}
}

// expect checks that the node has exactly the genuine blocks from a height on, with their validators.
func (f *fixture) expect(earliest uint64) {
	f.t.Helper()
	if got := f.db.EarliestHeight(); got != earliest {
		f.t.Fatalf("the earliest block is %d, want %d", got, earliest)
	}

	for _, want := range source().Blocks[earliest-1:] {
		block, certificate, err := f.db.Block(want.Header.Height)
		if string(block) != string(want.Encode()) || string(certificate) != string(want.Certificate.Encode()) {
			f.t.Errorf("block %d differs: %v", want.Header.Height, err)
		}

		_, err = f.chain.ValidatorSet(want.Header.Validators)
		f.must(err)
	}
}

func (f *fixture) settledStatus() message.Backfill {
	f.now = f.now.Add(reportDelay)
	status, _ := f.Status()

	return status
}

func (f *fixture) expectObstacle() {
	f.t.Helper()
	if s := f.settledStatus(); s.Active || s.Obstacle == "" || s.Remaining != f.db.EarliestHeight()-1 {
		f.t.Errorf("the status is %+v, want an obstacle", s)
	}
}
