package engine

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// The tests use about a hundredth of the usual distances.
const (
	testSnapshotInterval = 10
	testKeepBlocks       = 20
)

// newPruningCluster creates a network whose nodes take snapshots often and keep few blocks. Nodes 0 to
// 2 run and have the given height. keeps overrides storage.keepBlocks by node.
func newPruningCluster(t *testing.T, heights, accounts int, keeps map[int]uint64) *testCluster {
	t.Helper()
	w := prepareTestCluster(t, []uint64{25, 25, 25, 10}, func(g *genesis.Genesis, configs []*config.Config) {
		withSlowRule("pool.size >= 1")(g, configs)
		for i, c := range configs {
			c.Storage.KeepBlocks = testKeepBlocks
			if keep, ok := keeps[i]; ok {
				c.Storage.KeepBlocks = keep
			}
		}
		for i := range accounts {
			g.Accounts = append(g.Accounts, genesis.Account{Account: openAccount(t, i), Balance: 1})
		}
	})
	for i, n := range w.nodes {
		n.configure = func(e *Engine) { e.snapshotServer.Interval = testSnapshotInterval }
		if i < 3 {
			w.startFirst(i)
		}
	}
	advanceTime(2 * votingDelay)
	w.commitUntil(uint64(heights))
	return w
}

// commitUntil commits blocks on nodes 0 to 2 up to a height. Every seventh changes a stake. All due
// snapshots are taken.
func (w *testCluster) commitUntil(height uint64) {
	w.t.Helper()
	for head := w.nodes[0].Head(); head < height; head = w.nodes[0].Head() {
		if head%7 == 3 {
			w.changeStake(0, 3, 11+head/7)
			w.waitHeight(head+1, 0, 1, 2)
			continue
		}
		w.commitBlocks(1, 0, 1, 2)
		if (head+1)%testSnapshotInterval == 0 {
			advanceTime(minSnapshotAge)
		}
	}
	advanceTime(time.Second)
}

// checkSameState checks that two nodes have the same head and state.
func (w *testCluster) checkSameState(a, b int) {
	w.t.Helper()
	w.waitSettled(a, b)
	advanceTime(0)
	x, y := w.nodes[a].chain, w.nodes[b].chain
	if x.State().Digest() != y.State().Digest() || x.Head() != y.Head() || x.Next().Seed != y.Next().Seed || x.Next().Validators.Hash() != y.Next().Validators.Hash() {
		w.t.Errorf("nodes %d and %d differ: heads %+v and %+v", a, b, x.Head(), y.Head())
	}
}

// checkHistory checks at which heights the blocks of a node begin after backfill, and its executed blocks.
func (w *testCluster) checkHistory(i int, earliest, executedFrom uint64) {
	w.t.Helper()
	advanceTime(5 * time.Second)

	s, err := w.nodes[i].Status(w.t.Context())
	if err != nil || s.EarliestHeight != earliest || s.FirstExecutedHeight() != executedFrom || s.Backfill.IsActive() {
		w.t.Errorf("node %d begins at block %d with %+v, want %d and %d: %v", i, s.EarliestHeight, s.Backfill, earliest, executedFrom, err)
	}
}

// An empty node that prunes blocks starts from a snapshot. It then votes, restarts, and serves
// snapshots.
func TestEmptyNodeStateSyncs(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newPruningCluster(t, 45, 0, nil)
		for i := range 3 {
			if oldest := w.nodes[i].EarliestHeight(); oldest != 45-testKeepBlocks+1 {
				t.Errorf("the earliest block of node %d is %d", i, oldest)
			}
		}
		w.start(3)
		w.waitHeight(45, 3)
		w.checkSameState(0, 3)
		w.checkHistory(3, 26, 41)
		w.commitBlocks(1, 3, 0, 1, 2)
		w.stop(3)
		w.start(3)
		advanceTime(time.Second)
		w.commitBlocks(1, 3, 0, 1, 2)
		w.checkSameState(1, 3)
		w.commitUntil(65) // then nodes 1, 2 and 3 are a quorum
		w.stop(0)
		w.commitBlocks(3, 3, 1, 2)
		w.nodes[0].resetDisk()
		w.stop(1)
		w.nodes[1].resetDisk()
		w.setDisconnected(0, 2, true)
		w.start(0) // only node 3 can serve it a snapshot
		w.waitHeight(68, 0)
		w.checkSameState(0, 3)
	})
}

// A peer that downloads the older snapshot needs the blocks above it.
func TestBlocksOfServedSnapshotsAreKept(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newPruningCluster(t, 3*testSnapshotInterval+5, 0, map[int]uint64{0: 3})

		if earliest, want := w.nodes[0].EarliestHeight(), uint64(2*testSnapshotInterval); earliest != want {
			t.Errorf("the earliest block is %d, and the older snapshot has height %d", earliest, want)
		}
	})
}

// An empty node that keeps all blocks fetches them, and uses a snapshot only if no peer has them.
func TestArchiveNode(t *testing.T) {
	suitetest.Long(t)

	for name, keeps := range map[string]map[int]uint64{"a peer has all": {2: 0, 3: 0}, "no peer has all": {3: 0}} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newPruningCluster(t, 45, 0, keeps)
				w.start(3)
				w.waitHeight(45, 3)
				earliest, executedFrom := uint64(26), uint64(41)
				if len(keeps) == 2 {
					earliest, executedFrom = 1, 1
				}
				w.checkHistory(3, earliest, executedFrom)
				w.checkSameState(0, 3)
				w.commitUntil(80)
				w.waitHeight(80, 3)
				w.checkHistory(3, earliest, executedFrom)
			})
		})
	}
}

// A node whose missing blocks are pruned everywhere uses a snapshot, and does not equivocate.
func TestStateSyncAfterLongDowntime(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newPruningCluster(t, 5, 0, map[int]uint64{3: config.MinKeepBlocks})
		w.start(3)
		w.waitHeight(5, 3)
		w.commitBlocks(3, 0, 1, 2, 3)
		w.stop(3)
		w.commitUntil(45)
		w.start(3)
		w.waitHeight(45, 3)
		w.checkSameState(0, 3)
		w.checkHistory(3, 26, 41)
		if s, err := w.nodes[3].Status(t.Context()); err != nil || s.Totals.Records == 0 {
			t.Errorf("its earliest block is %d, it has %d records: %v", s.EarliestHeight, s.Totals.Records, err)
		}
		w.commitBlocks(2, 3, 0, 1, 2)
	})
}

// A pruned node returns an error for pruned heights. All other queries succeed.
func TestQueriesToPrunedNode(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newPruningCluster(t, 45, 0, nil)
		w.start(3)
		w.waitHeight(45, 3)

		const oldest = 26
		w.checkHistory(3, oldest, 41)
		for _, i := range []int{0, 3} {
			n, ctx := w.nodes[i], t.Context()
			_, _, blockErr := n.Block(ctx, 7)
			_, drawErr := n.Draw(ctx, 7, 3)
			_, winnersErr := n.Winners(ctx, 7, 3)
			_, setErr := n.Validators(ctx, 7)
			for what, err := range map[string]error{"block": blockErr, "draw": drawErr, "winners": winnersErr, "validators": setErr} {
				if errdefs.KindOf(err) != errdefs.Pruned || !strings.Contains(err.Error(), fmt.Sprintf("its oldest is block %d", oldest)) {
					t.Errorf("node %d, %s of height 7: %v", i, what, err)
				}
			}
			if winners, err := n.Winners(ctx, 0, 500); err != nil || len(winners) != 45-oldest+1 {
				t.Errorf("node %d: %d winners, %v", i, len(winners), err)
			}
			if _, err := n.Record(ctx, types.Hash{1}); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("nor in block %d or a newer one", oldest)) {
				t.Errorf("node %d, an old record: %v", i, err)
			}
			if list, err := n.ValidatorSetChanges(ctx, 1, 100); err != nil || len(list) != 6 {
				t.Errorf("node %d: %d changes of the validators, %v", i, len(list), err)
			}
			if s, err := n.Status(ctx); err != nil || s.EarliestHeight != oldest || s.Height != 45 {
				t.Errorf("node %d: %+v, %v", i, s, err)
			}
		}
		if f, err := w.nodes[0].Fairness(t.Context()); err != nil || f.FromHeight != 1 || f.Draws != 45 {
			t.Errorf("fairness from %d over %d draws: %v", f.FromHeight, f.Draws, err)
		}
		if f, err := w.nodes[3].Fairness(t.Context()); err != nil || f.FromHeight != 41 || f.Draws != 5 {
			t.Errorf("fairness from %d over %d draws: %v", f.FromHeight, f.Draws, err)
		}
		for i, from := range map[int]uint64{0: 26, 3: 41} {
			w.stop(i)
			w.start(i)
			advanceTime(time.Second)
			if f, err := w.nodes[i].Fairness(t.Context()); err != nil || f.FromHeight != from || f.Draws != 45-from+1 {
				t.Errorf("node %d after a restart: fairness from %d over %d draws: %v", i, f.FromHeight, f.Draws, err)
			}
		}
	})
}

// A node that is stopped during a state sync still has its old state.
func TestRestartDuringStateSync(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newPruningCluster(t, 45, 30_000, nil)
		stopAt := uint64(0)
		for i := range 3 {
			w.nodes[i].links.setDropMessage(func(_ *testNode, kind p2p.Kind, payload []byte) bool {
				return isChunk(kind, payload, stopAt)
			})
		}
		for stopAt = range uint64(3) {
			w.start(3)
			advanceTime(time.Second)
			w.stop(3)
			if s := w.nodes[3].data.Store; s.Head() != 0 || s.EarliestHeight() != 1 {
				t.Fatalf("it has blocks %d to %d before the state sync finished", s.EarliestHeight(), s.Head())
			}
		}
		stopAt = 1 << 30
		w.start(3)
		w.waitHeight(45, 3)
		w.checkSameState(0, 3)
	})
}

func (n *testNode) firstExecutedHeight() uint64 {
	return n.data.Store.FirstExecutedHeight()
}

// openDisk opens the data directory of a stopped node.
func (n *testNode) openDisk(dir string) {
	n.cluster.t.Helper()
	data, err := store.Open(dir, store.Identity{Network: n.cluster.genesis.Network(), Validator: n.key(), Name: n.config.Name}, nil)
	if err != nil {
		n.cluster.t.Fatal(err)
	}
	data.SignState = recordedSignState{data.SignState, &n.signedMessages}
	n.data = data
}

// State sync between two nodes with disks. The client restarts during the state sync and after it.
func TestStateSyncOnDisk(t *testing.T) {
	suitetest.FullOnly(t, "large and long simulations")

	runSynctest(t, func(t *testing.T) {
		var w *testCluster
		t.Cleanup(func() { w.nodes[0].data.Close() }) // after the checks of the network
		w = prepareTestCluster(t, []uint64{60, 20, 10, 10}, func(g *genesis.Genesis, configs []*config.Config) {
			for i := range 30_000 {
				g.Accounts = append(g.Accounts, genesis.Account{Account: openAccount(t, i), Balance: 1})
			}
			for _, c := range configs {
				c.Storage.KeepBlocks = 5
			}
		})
		for _, n := range w.nodes {
			n.configure = func(e *Engine) { e.snapshotServer.Interval = testSnapshotInterval }
		}
		w.nodes[0].config.FirstStart = true // it is a quorum with the absent nodes
		w.nodes[0].openDisk(t.TempDir())
		w.start(0)
		w.start(1)
		advanceTime(2 * votingDelay)
		for range 3 {
			w.commitBlocks(testSnapshotInterval, 0, 1)
			advanceTime(minSnapshotAge)
		}
		w.commitBlocks(3, 0, 1)
		advanceTime(time.Second)
		if oldest := w.nodes[0].EarliestHeight(); oldest != 2*testSnapshotInterval {
			t.Errorf("the earliest block of the server is %d", oldest)
		}
		w.setDisconnected(1, 3, true)
		incomplete := atomic.Bool{}
		incomplete.Store(true)
		w.nodes[0].links.setDropMessage(func(_ *testNode, kind p2p.Kind, payload []byte) bool {
			return incomplete.Load() && isChunk(kind, payload, 1)
		})
		dir := t.TempDir()
		restart := func() {
			w.stop(3)
			if err := w.nodes[3].data.Close(); err != nil {
				t.Fatal(err)
			}
			w.nodes[3].openDisk(dir)
			w.start(3)
		}
		restart()
		advanceTime(time.Second)
		if head := w.nodes[3].Head(); head != 0 {
			t.Fatalf("it has height %d without all chunks", head)
		}
		incomplete.Store(false)
		restart()
		w.waitHeight(33, 3)
		restart()
		w.commitBlocks(2, 0, 1, 3)
		w.checkSameState(0, 3)
		if oldest := w.nodes[3].firstExecutedHeight(); oldest != 3*testSnapshotInterval+1 {
			t.Errorf("its earliest block is %d", oldest)
		}
		w.stop(3)
		if err := w.nodes[3].data.Close(); err != nil {
			t.Fatal(err)
		}
		w.nodes[3].resetDisk()
	})
}

// A peer that always has a request in the queue stops neither the audit nor the pruning, which waits for
// the audit.
func TestAuditContinuesDuringSnapshotRequests(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(5, 0, 1, 2, 3)
		advanceTime(time.Second)
		n, peer := w.nodes[0], w.nodes[1].key()
		request := func() { n.Message(peer, p2p.KindSnapshotRequest, append([]byte{1}, make([]byte, 16)...)) }
		var audited atomic.Uint64
		requests := 0
		n.links.setDropMessage(func(_ *testNode, kind p2p.Kind, _ []byte) bool {
			if kind != p2p.KindSnapshotResponse {
				return false
			}
			if requests++; requests < 10 {
				request()
			} else {
				audited.Store(n.auditor.FirstNeededHeight() - 1)
			}
			return true
		})
		n.auditor.Reset(1)
		request()
		advanceTime(time.Second)
		if audited.Load() != 5 {
			t.Errorf("%d of 5 blocks were audited during the requests", audited.Load())
		}
	})
}
