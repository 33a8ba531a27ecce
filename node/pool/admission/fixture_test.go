package admission

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/chaintest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/congestion"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/types"
)

// fixture is a controller for the chain of a new network. The test calls VerifyNext, unless it
// starts Run.
type fixture struct {
	*Controller
	t       *testing.T
	blocks  *testchain.Chain // extends the chain by commit
	gossip  [][]byte         // messages to the peers
	invalid int              // messages with invalid signatures
	lag     error
}

// run runs a test in a bubble with a clock of its own.
func run(t *testing.T, test func(t *testing.T, f *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, newFixture(t)) })
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	g := testchain.Genesis(map[string]uint64{"v": 1}, "alice", "bob", "carol")
	g.Time = types.TimeOf(time.Now()) // that of the bubble
	g.Params.MaxDataBytes = types.MaxDataBytes
	g.ProtocolVersion = g.Params.LowestVersion()
	c := chaintest.Open(t, g)
	f := &fixture{t: t, blocks: testchain.New(g)}
	p := pool.New(g.Authority, c.AccountNonce)
	f.Controller = New(Config{
		Chain: c, Pool: p, Peers: peers.NewTracker(clock.System{}), Clock: clock.System{}, Logger: slog.New(slog.DiscardHandler),
		Verifier:        &Verifier{Pool: p, Verifier: types.RecordVerifier{Network: g.Network(), Authority: g.Authority}},
		Line:            congestion.New(p2p.NoTraffic, clock.System{}, time.Second),
		CheckLag:        func() error { return f.lag },
		Gossip:          func(records []byte) { f.gossip = append(f.gossip, records) },
		OnVerified:      func() {},
		OnInvalidGossip: func() { f.invalid++ },
	})
	return f
}

// genesis returns the genesis of the network.
func (f *fixture) genesis() *genesis.Genesis { return f.blocks.Genesis }

// transfer returns a signed transfer.
func (f *fixture) transfer(from string, amount, nonce uint64) *types.Record {
	r := &types.Record{Type: types.Transfer, Sender: testchain.Account(from), Receiver: openAccount(1), Amount: amount, Nonce: nonce, Time: f.now()}
	return r.Sign(f.genesis().Network(), testchain.Key(from))
}

// mint returns a transfer of the faucet.
func mint(amount uint64) *types.Record {
	return &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: openAccount(1), Amount: amount}
}

func openAccount(n int) types.Account { return testchain.OpenAccount(fmt.Sprint(n)) }

// submit submits records and verifies them.
func (f *fixture) submit(records ...*types.Record) error {
	f.t.Helper()
	result, err := f.Submit(records)
	if err != nil || result == nil {
		return err
	}
	for f.VerifyNext() {
	}
	return <-result
}

// decode returns the records of gossip messages.
func (f *fixture) decode(messages ...[]byte) (records []*types.Record) {
	f.t.Helper()

	for _, message := range messages {
		part, err := types.DecodeRecords(message)
		if err != nil {
			f.t.Fatal(err)
		}
		records = append(records, part...)
	}

	return records
}

func haveSameIDs(a, b []*types.Record) bool {
	return slices.EqualFunc(a, b, func(x, y *types.Record) bool { return x.ID() == y.ID() })
}

// checkPool checks that the pool contains exactly these records.
func (f *fixture) checkPool(want ...*types.Record) {
	f.t.Helper()

	if stats := f.Pool.Stats(); stats.Size != len(want) || stats.Queued > 0 {
		f.t.Errorf("the pool has %+v, want %d records that are ready", stats, len(want))
	}
	for i, r := range want {
		if !f.Pool.Has(r.ID()) {
			f.t.Fatalf("the pool lacks record %d of %d", i+1, len(want))
		}
	}
}

// commit adds a block to the chain, without changing the pool.
func (f *fixture) commit(records ...*types.Record) {
	f.t.Helper()
	chaintest.Commit(f.t, f.Chain, f.blocks.Add(records...))
}
