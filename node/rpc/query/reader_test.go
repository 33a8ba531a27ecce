package query

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/chaintest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/chain/fairness"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// fixture is a reader of the chain of a node that has no network.
type fixture struct {
	*Reader
	chain   *chain.Chain
	pool    *pool.Pool
	err     error // that stopped the node
	stopped chan struct{}
}

func newFixture(t *testing.T, blocks *testchain.Chain) *fixture {
	t.Helper()
	c := chaintest.Open(t, blocks.Genesis)
	chaintest.Commit(t, c, blocks.Blocks...)
	evidence, err := chain.OpenEvidencePool(store.NewMemory().Store)
	if err != nil {
		t.Fatal(err)
	}
	auditor := fairness.NewAuditor(c, slog.New(slog.DiscardHandler))
	for auditor.AuditNext() {
	}
	tracker := peers.NewTracker(clock.System{})
	tracker.SetInfo(testchain.Key("bob").Public(), peers.NodeInfo{Version: "v1", Connected: []types.PublicKey{testchain.Key("alice").Public()}})
	f := &fixture{chain: c, pool: pool.New(blocks.Genesis.Authority, c.AccountNonce), stopped: make(chan struct{})}
	f.Reader = NewReader(Config{
		Validator: blocks.Genesis.Validators[0].Key, Version: "test", Genesis: blocks.Genesis, Node: &config.Config{Name: "node"},
		Chain: c, Evidence: evidence, Pool: f.pool, Auditor: auditor, Tracker: tracker,
		Mesh: func() []p2p.PeerInfo {
			return []p2p.PeerInfo{{Name: "bob", Key: testchain.Key("bob").Public(), Up: true}, {Name: "carol", Key: testchain.Key("carol").Public()}}
		},
		Consensus: func() *consensus.Status { return &consensus.Status{Height: c.Next().Height} },
		IsVoting:  func() bool { return true }, CheckReady: func() error { return f.err }, Err: func() error { return f.err }, Stopped: f.stopped,
	})
	return f
}

func TestStatus(t *testing.T) {
	blocks := testchain.TransferChain(3, 2)
	f := newFixture(t, blocks)
	s, err := f.Status(t.Context())
	if err != nil || !s.Ready || s.Height != 3 || s.EarliestHeight != 1 || s.Totals.Records != 6 || s.Validators != 4 || s.Peers != 1 {
		t.Errorf("got %+v, %v", s, err)
	}
	if s.OnlineStake != 30+27 || s.TotalStake != 100 || !strings.Contains(s.Warning, "only 57 of 100 stake is online") {
		t.Errorf("%d of %d stake is online: %q", s.OnlineStake, s.TotalStake, s.Warning)
	}
	list, err := f.Peers(t.Context())
	if err != nil || len(list) != 2 || !list[0].Online || list[1].Online || list[0].Version != "v1" || list[0].Connected[0] != "alice" {
		t.Errorf("the peers are %+v, %v", list, err)
	}
	if v, err := f.Validators(t.Context(), 0); err != nil || v.Height != 4 || len(v.Validators) != 4 || v.TotalStake != 100 {
		t.Errorf("the validators are %+v, %v", v, err)
	}
	f.err = errors.New("disk full")
	if _, err := f.Status(t.Context()); errdefs.KindOf(err) != errdefs.Unavailable {
		t.Errorf("a node that has failed: %v", err)
	}
}

func TestStatusOfUnreadyNode(t *testing.T) {
	f := newFixture(t, testchain.TransferChain(1, 1))
	f.config.CheckReady = func() error { return errors.New("it is catching up") }

	s, err := f.Status(t.Context())
	if err != nil || s.Ready || s.NotReadyReason != "it is catching up" || f.Ready() == nil {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestRecord(t *testing.T) {
	blocks := testchain.New(testchain.Genesis(map[string]uint64{"v": 1}, "alice"))
	committed := []*types.Record{blocks.Transfer("alice", "bob", 1), blocks.Transfer("alice", "bob", 2)}
	blocks.Add(committed...)
	f := newFixture(t, blocks)
	pooled, gap, poor := blocks.Transfer("alice", "bob", 3), blocks.Transfer("alice", "bob", 4), blocks.Transfer("bob", "alice", 1000)
	gap.Nonce += 5
	gap.Finalize()
	for _, r := range []*types.Record{pooled, gap, poor} {
		if err := f.pool.Add(types.AssumeRecordVerified(r), 1); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		record *types.Record
		state  message.RecordState
		reason string
	}{
		"in a block":      {committed[1], message.Committed, ""},
		"in the pool":     {pooled, message.Pooled, ""},
		"with a gap":      {gap, message.Pooled, "nonce is 8: the record waits for one of its signer with nonce 3"},
		"without balance": {poor, message.Pooled, "amount is 1000: the sender has 3 after block 1"},
	} {
		got, err := f.Record(t.Context(), c.record.ID())
		if err != nil || got.State != c.state || got.Reason != c.reason || got.Record.Record.ID() != c.record.ID() || got.Head != 1 {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	if got, err := f.Record(t.Context(), committed[1].ID()); err != nil || got.Height != 1 || got.Index != 1 || got.Record.PrevRecordID != committed[0].ID() {
		t.Errorf("a committed record: %+v, %v", got, err)
	}
	f.pool.Drop(poor.ID(), "too expensive")
	if got, err := f.Record(t.Context(), poor.ID()); err != nil || got.State != message.Dropped || got.Reason != "too expensive" {
		t.Errorf("a dropped record: %+v, %v", got, err)
	}
	if _, err := f.Record(t.Context(), types.Hash{1}); errdefs.KindOf(err) != errdefs.NotFound {
		t.Errorf("an unknown record: %v", err)
	}
	if b, err := f.Balance(t.Context(), testchain.Account("alice")); err != nil || b.Nonce != 2 || b.PendingNonce != 3 || b.Head != 1 {
		t.Errorf("the balance is %+v, %v", b, err)
	}
	if list, total, err := f.Pool(t.Context(), 1); err != nil || total != 2 || len(list) != 1 || list[0] != pooled {
		t.Errorf("the pool has %d records, the first of them %v, %v", total, list, err)
	}
}

func TestDrawsAndWinners(t *testing.T) {
	blocks := testchain.FeatureChain()
	f := newFixture(t, blocks)
	newest := uint64(len(blocks.Blocks))
	for _, b := range blocks.Blocks {
		d, err := f.Draw(t.Context(), b.Header.Height, 10)
		if err != nil || d.Winner == nil || d.Winner.Key != b.Header.Winner || d.Order[b.Header.Round].Key != b.Header.Winner || string(d.Proof) != string(b.Header.Proof[:]) {
			t.Errorf("height %d: %+v, %v", b.Header.Height, d, err)
		}
		if set, err := f.ValidatorSet(t.Context(), b.Header.Height); err != nil || set.Hash() != b.Set.Hash() {
			t.Errorf("the validators of height %d: %v", b.Header.Height, err)
		}
	}
	if d, err := f.Draw(t.Context(), 0, 2); err != nil || d.Height != newest+1 || d.Winner != nil || len(d.Order) != 2 {
		t.Errorf("the next draw: %+v, %v", d, err)
	}
	if _, err := f.Draw(t.Context(), newest+2, 2); errdefs.KindOf(err) != errdefs.NotFound {
		t.Errorf("the draw after next: %v", err)
	}
	for _, c := range []struct {
		height uint64
		limit  int
		want   []uint64
	}{{0, 2, []uint64{newest, newest - 1}}, {7, 1, []uint64{7}}, {3, 5, []uint64{3, 2, 1}}} {
		winners, err := f.Winners(t.Context(), c.height, c.limit)
		if err != nil || !slices.EqualFunc(winners, c.want, func(w message.Winner, height uint64) bool { return w.Height == height }) {
			t.Errorf("%d winners up to height %d: %+v, %v", c.limit, c.height, winners, err)
		}
	}
	if report, err := f.Fairness(t.Context()); err != nil || report.FromHeight != 1 || report.Draws != newest {
		t.Errorf("the audit covers %d draws from height %d: %v", report.Draws, report.FromHeight, err)
	}
	changes, err := f.ValidatorSetChanges(t.Context(), 1, 100)
	if err != nil || len(changes) == 0 || len(changes) != len(blocks.ValidatorSetChanges(newest+1)) {
		t.Errorf("%d changes of the validators, %v", len(changes), err)
	}
}

// Queries for pruned blocks name the earliest block.
func TestPrunedBlocks(t *testing.T) {
	f := newFixture(t, testchain.TransferChain(30, 1))
	for {
		if pruned, err := f.chain.Prune(4); err != nil {
			t.Fatal(err)
		} else if !pruned {
			break
		}
	}
	_, _, blockErr := f.Block(t.Context(), 3)
	_, drawErr := f.Draw(t.Context(), 3, 1)
	_, winnersErr := f.Winners(t.Context(), 3, 1)
	_, validatorsErr := f.Validators(t.Context(), 3)
	for what, err := range map[string]error{"block": blockErr, "draw": drawErr, "winners": winnersErr, "validators": validatorsErr} {
		if errdefs.KindOf(err) != errdefs.Pruned || !strings.Contains(err.Error(), "its oldest is block 27") {
			t.Errorf("%s: %v", what, err)
		}
	}
	if winners, err := f.Winners(t.Context(), 0, 100); err != nil || len(winners) != 4 {
		t.Errorf("%d winners, %v", len(winners), err)
	}
	if _, err := f.Record(t.Context(), types.Hash{1}); err == nil || !strings.Contains(err.Error(), "nor in block 27 or a newer one") {
		t.Errorf("a record that may be pruned: %v", err)
	}
}

func TestWaitBlock(t *testing.T) {
	blocks := testchain.TransferChain(2, 1)
	f := newFixture(t, &testchain.Chain{Genesis: blocks.Genesis, Blocks: blocks.Blocks[:1]})
	if err := f.WaitBlock(t.Context(), 1); err != nil {
		t.Error(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := f.WaitBlock(ctx, 2); !errors.Is(err, context.Canceled) {
		t.Errorf("a client that leaves: %v", err)
	}
	committed := make(chan struct{})
	go func() { defer close(committed); chaintest.Commit(t, f.chain, blocks.Blocks[1]) }()
	if err := f.WaitBlock(t.Context(), 2); err != nil {
		t.Error(err)
	}
	<-committed
	close(f.stopped)
	if err := f.WaitBlock(t.Context(), 3); err != errdefs.ErrStopping {
		t.Errorf("a node that stops: %v", err)
	}
}
