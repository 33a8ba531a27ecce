package engine

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/chaintest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/internal/signaturecache"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// testCluster is several engines in one process. Their links are queues in memory, so that a test
// can cut them and inspect messages.
type testCluster struct {
	t              testing.TB
	genesis        *genesis.Genesis
	nodes          []*testNode
	expectEvidence bool // contradicting votes are part of the test
}

// testNode is a slot for a validator: an engine, a script that replaces it, or nothing.
type testNode struct {
	*Engine
	*Backend
	cluster        *testCluster
	index          int
	keys           config.Keys
	config         config.Config
	data           *store.Data
	links          *memoryLinks
	log            *logRecorder
	signedMessages signedMessageLog
	registry       prometheus.Registerer
	engineClock    clock.Clock                    // nil: that of the system
	handler        atomic.Pointer[messageHandler] // who takes messages; nil when down
	configure      func(*Engine)                  // changes the engine before it runs
}

// Merge submits records and waits until they are in the pool.
func (n *testNode) Merge(ctx context.Context, records []*types.Record) error {
	result, err := n.Submit(records)
	if err != nil || result == nil {
		return err
	}
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// messageHandler receives the messages of a node.
type messageHandler struct{ p2p.Handler }

// runSynctest runs a test with a virtual clock, which advances when all goroutines wait. The test
// fails if goroutines are left at its end.
func runSynctest(t *testing.T, test func(t *testing.T)) {
	t.Helper()

	// To verify each other's signatures would take a third of the engines' time. The benchmarks must still do so.
	signaturecache.Enable()

	synctest.Test(t, test)
}

func testKey(text string) types.PrivateKey { return testchain.Key(text) }

// openAccount is an open account.
func openAccount(t testing.TB, n int) types.Account {
	t.Helper()
	a, err := types.ParseAccount(fmt.Sprintf("%08d-1111-4111-8111-111111111111", n))
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// newTestCluster creates and starts a network with these stakes. change can modify the genesis and
// configs before.
func newTestCluster(t testing.TB, stakes []uint64, change func(*genesis.Genesis, []*config.Config)) *testCluster {
	t.Helper()
	w := prepareTestCluster(t, stakes, change)
	for i := range w.nodes {
		w.start(i)
	}
	advanceTime(2 * votingDelay) // they have received each other's status, and vote
	return w
}

// prepareTestCluster creates a network without starting it.
func prepareTestCluster(t testing.TB, stakes []uint64, change func(*genesis.Genesis, []*config.Config)) *testCluster {
	t.Helper()
	w := &testCluster{t: t, genesis: &genesis.Genesis{ // with this nonce and four validators, the last does not win the first heights
		Name: "test", Nonce: types.SumHash([]byte("b")), Time: types.TimeOf(time.Now()), Authority: testKey("authority").Public(),
		Params: genesis.Params{BlockReward: 1, Faucet: true, FaucetMax: 1_000_000, MaxUnsignedPerSecond: 1000, OpenAccounts: true, Guests: true, MaxGuests: 10, MaxGuestBalance: 1000},
	}}
	for i, stake := range stakes {
		n := w.addNode()
		w.genesis.Validators = append(w.genesis.Validators, genesis.Validator{
			Name: n.config.Name, Key: n.keys.Sign.Public(), VRFKey: n.keys.VRF.Public(), Stake: stake})
		for _, other := range w.nodes[:i] {
			n.addPeer(other)
			other.addPeer(n)
		}
	}
	if change != nil {
		var configs []*config.Config
		for _, n := range w.nodes {
			configs = append(configs, &n.config)
		}
		change(w.genesis, configs)
	}
	t.Cleanup(w.stopAll)
	return w
}

// addNode adds a slot for a node. No node may be running, or all must be waiting, because they look
// up receivers in the list of nodes.
func (w *testCluster) addNode() *testNode {
	i := len(w.nodes)
	n := &testNode{
		cluster: w, index: i, log: &logRecorder{}, signedMessages: signedMessageLog{messages: map[string]bool{}},
		keys: testchain.KeysOf(fmt.Sprint("v", i)),
		config: config.Config{
			Name: fmt.Sprintf("v%d", i), Listen: config.Listen{P2P: "-", API: "-"},
			Builder:   config.Builder{When: "pool.size >= 1", Interval: config.Duration(20 * time.Millisecond), MaxRecords: 1000, MaxBytes: 1 << 20},
			Consensus: config.Consensus{ProposeTimeout: config.Duration(300 * time.Millisecond)},
		},
	}
	n.resetDisk()
	n.links = newMemoryLinks(n)
	w.nodes = append(w.nodes, n)
	return n
}

func (n *testNode) key() types.PublicKey { return n.keys.Sign.Public() }

func (n *testNode) addPeer(other *testNode) {
	n.config.Peers = append(n.config.Peers, config.Peer{Name: other.config.Name, Key: other.key(), Address: "-"})
}

// newEngine creates the engine of a node but does not run it.
func (n *testNode) newEngine() error {
	level := slog.LevelError + 1
	if os.Getenv("POSNET_TEST_LOG") != "" {
		level = slog.LevelDebug
	}
	text := slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: level})
	e, err := New(Options{
		Genesis: n.cluster.genesis, Config: &n.config, Keys: n.keys, Data: n.data, Links: n.links, Version: "test", Registry: n.registry,
		Clock: n.engineClock, Logger: slog.New(n.log.wrapHandler(text)).With("node", n.config.Name),
	})
	if n.Engine = e; e != nil {
		n.Backend = e.Backend()
	}
	return err
}

// start runs the engine of a stopped node.
func (w *testCluster) start(i int) {
	w.t.Helper()
	n := w.nodes[i]
	if err := n.newEngine(); err != nil {
		w.t.Fatal(err)
	}
	if n.configure != nil {
		n.configure(n.Engine)
	}
	n.Run()
	w.connect(n, n.Engine)
}

// startFirst declares a first start, so that the node does not wait for absent validators. Its later starts are none.
func (w *testCluster) startFirst(i int) {
	w.t.Helper()

	w.nodes[i].config.FirstStart = true
	w.start(i)
	w.nodes[i].config.FirstStart = false
}

// writeBlocks writes the newest forged blocks to the disk of a stopped node.
func (w *testCluster) writeBlocks(i int, forged *testchain.Chain) {
	w.t.Helper()
	c, err := chain.Open(w.genesis, w.nodes[i].data.Store)
	if err != nil {
		w.t.Fatal(err)
	}
	chaintest.Commit(w.t, c, forged.Blocks[c.Head().Height:]...)
}

// runScript replaces an engine by a script.
func (w *testCluster) runScript(i int, s *scriptedPeer) {
	s.node = w.nodes[i]
	w.connect(w.nodes[i], s)
}

func (w *testCluster) connect(n *testNode, h p2p.Handler) {
	n.handler.Store(&messageHandler{h})
	for _, other := range w.nodes {
		if end := other.handler.Load(); other != n && end != nil && n.links.isConnected(other) {
			h.LinkUp(other.key())
			end.LinkUp(n.key())
		}
	}
}

// stop stops a node and keeps its disk.
func (w *testCluster) stop(i int) {
	n := w.nodes[i]
	end := n.handler.Swap(nil)
	if end == nil {
		return
	}
	for _, other := range w.nodes {
		if at := other.handler.Load(); other != n && at != nil {
			at.LinkDown(n.key())
		}
	}
	if end.Handler == p2p.Handler(n.Engine) {
		n.Close()
	}
	n.links.dropQueued()
}

// stopAll stops all nodes and checks the invariants of every network.
func (w *testCluster) stopAll() {
	for i := range w.nodes {
		w.stop(i)
	}
	for _, n := range w.nodes {
		n.links.close()
	}
	w.checkNoFork()
	for _, n := range w.nodes {
		if n.Engine != nil && !w.expectEvidence && n.evidence.Votes.Len()+len(n.evidence.Proposals.List()) > 0 {
			w.t.Errorf("%s holds evidence against an honest validator", n.config.Name)
		}
	}
}

// checkNoFork checks that no two nodes have different blocks at one height.
func (w *testCluster) checkNoFork() {
	blocks := map[uint64][]byte{}
	for _, n := range w.nodes {
		for height := n.data.Store.EarliestHeight(); height <= n.data.Store.Head(); height++ {
			block, _, err := n.data.Store.Block(height)
			if err != nil {
				w.t.Error(err)
			}
			if other, ok := blocks[height]; ok && !bytes.Equal(block, other) {
				w.t.Errorf("two nodes have different blocks at height %d", height)
			}
			blocks[height] = block
		}
	}
}

// testTimeout is how long a test waits for an expected state.
const testTimeout = 2 * time.Minute

// waitHeight waits until nodes have reached a height.
func (w *testCluster) waitHeight(height uint64, nodes ...int) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), testTimeout)
	defer cancel()
	for _, i := range nodes {
		if err := w.nodes[i].WaitBlock(ctx, height); err != nil {
			w.t.Fatalf("node %d is at height %d, wanted %d: %v (view %+v)", i, w.nodes[i].Head(), height, err, *w.nodes[i].consensusStatus.Load())
		}
	}
}

// waitFor waits until a condition is true.
func (w *testCluster) waitFor(what string, holds func() bool) {
	w.t.Helper()
	look := time.NewTicker(5 * time.Millisecond)
	defer look.Stop()
	for end := time.Now().Add(testTimeout); !holds(); <-look.C {
		if time.Now().After(end) {
			w.t.Fatalf("not within %v: %s", testTimeout, what)
		}
	}
}

// waitSettled waits until nodes have the same height and empty pools.
func (w *testCluster) waitSettled(nodes ...int) (head uint64) {
	w.t.Helper()
	w.waitFor("the nodes settle on one height", func() bool {
		head = w.nodes[nodes[0]].Head()
		same := true
		for _, i := range nodes {
			same = same && w.nodes[i].Head() == head && w.nodes[i].PoolSize().Records == 0
		}
		return same
	})
	return head
}

// advanceTime waits for a duration, and then until no goroutine is active.
func advanceTime(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// mint requests tokens through a node.
func (w *testCluster) mint(i int, to types.Account, amount uint64) types.Hash {
	w.t.Helper()
	r := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: to, Amount: amount}
	if err := w.nodes[i].Merge(w.t.Context(), []*types.Record{r}); err != nil {
		w.t.Fatal(err)
	}
	return r.ID()
}

// commitBlocks commits blocks, each with a mint through node i, and waits for the others.
func (w *testCluster) commitBlocks(blocks, i int, nodes ...int) {
	w.t.Helper()
	for range blocks {
		height := w.nodes[i].Head() + 1
		w.mint(i, openAccount(w.t, 1), 1)
		w.waitHeight(height, append(nodes, i)...)
	}
}

// status returns a node's status.
func (w *testCluster) status(i int) (s struct {
	Height      uint64
	Voting      bool
	Ready       bool
	NotReady    string
	Evidence    int
	Guests      int
	OnlineStake uint64
}) {
	w.t.Helper()
	status, err := w.nodes[i].Status(w.t.Context())
	if err != nil {
		w.t.Fatal(err)
	}
	s.Height, s.Voting, s.Ready, s.NotReady = status.Height, status.Voting, status.Ready, status.NotReadyReason
	s.Evidence, s.Guests, s.OnlineStake = status.Evidence, status.Guests, status.OnlineStake
	return s
}
