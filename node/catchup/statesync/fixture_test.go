package statesync

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// The snapshot of the tests has this height. The chain has some blocks more.
const (
	snapshotHeight = 19
	chainHeight    = 23
)

// testNetwork is a client without blocks and the peers that serve it. Messages are delivered by
// run, in the order in which they were sent.
type testNetwork struct {
	t       testing.TB
	source  *testchain.Chain
	peers   []*testPeer
	clients []*testClient

	mu    sync.Mutex
	queue []func()
}

// testPeer is a server whose responses a test can change.
type testPeer struct {
	*Server
	key      types.PublicKey
	network  *testNetwork
	requests []Piece
	// respond returns the content of a response, given the right one. nil sends no response.
	respond func(p Piece, content []byte) []byte
}

// testClient is a node that needs a snapshot.
type testClient struct {
	*Client
	network *testNetwork
	db      *stagingStore
	chain   *chain.Chain
	failed  error
}

// newTestNetwork creates a chain in which the validators change, and a client with the given
// storage.keepBlocks. More accounts make more chunks.
func newTestNetwork(t testing.TB, accounts int, keepBlocks uint64) *testNetwork {
	t.Helper()
	g := testchain.Genesis(map[string]uint64{"v0": 25, "v1": 25, "v2": 25, "v3": 10}, "alice")
	for i := range accounts {
		g.Accounts = append(g.Accounts, genesis.Account{Account: testchain.OpenAccount(fmt.Sprint(i)), Balance: 1})
	}
	n := &testNetwork{t: t, source: testchain.New(g)}
	for height := 1; height <= chainHeight; height++ {
		if height%7 == 4 {
			n.source.Add(n.source.Stake("v3", uint64(10+height)))
		} else {
			n.source.Add(n.source.Transfer("alice", "bob", 1))
		}
	}
	n.addClient(keepBlocks)
	return n
}

// openChain returns a chain with the blocks up to a height.
func (n *testNetwork) openChain(db store.Store, height int) *chain.Chain {
	n.t.Helper()
	c, err := chain.Open(n.source.Genesis, db)
	if err != nil {
		n.t.Fatal(err)
	}
	n.extend(c, height)
	return c
}

func (n *testNetwork) extend(c *chain.Chain, height int) {
	n.t.Helper()
	for _, b := range n.source.Blocks[c.Head().Height:height] {
		records := make([]types.VerifiedRecord, len(b.Records))
		for i, r := range b.Records {
			records[i] = types.AssumeRecordVerified(r)
		}
		x, err := c.Next().Execute(b.Header, records)
		if err == nil {
			err = c.Advance(chain.DecidedBlock{ExecutedBlock: x, Raw: b.Encode(), Certificate: n.ownCertificate(b.Certificate)})
		}
		if err == nil {
			_, err = c.Persist(func([]chain.DecidedBlock) {})
		}
		if err != nil {
			n.t.Fatal(err)
		}
	}
}

// ownCertificate returns the certificate of the next peer. As in a real network, each peer has the
// signatures of another quorum.
func (n *testNetwork) ownCertificate(full *types.Certificate) *types.Certificate {
	omitted := len(n.peers) % len(full.Signatures)
	own := *full
	own.Signatures = slices.Delete(slices.Clone(full.Signatures), omitted, omitted+1)
	return &own
}

// addPeer adds a peer with a snapshot. The clients are connected to it.
func (n *testNetwork) addPeer() *testPeer {
	n.t.Helper()
	return n.addPeerWithStore(store.NewMemory().Store)
}

func (n *testNetwork) addPeerWithStore(db store.Store) *testPeer {
	n.t.Helper()
	p := &testPeer{
		network: n, key: testchain.Key(fmt.Sprint("v", len(n.peers))).Public(),
		respond: func(_ Piece, content []byte) []byte { return content },
	}
	c := n.openChain(db, snapshotHeight+1)
	p.Server = NewServer(ServerConfig{History: c.History, Links: p, Clock: clock.System{}, Logger: slog.New(slog.DiscardHandler), Interval: 10, Wake: func() {}})
	if err := p.TakeSnapshot(c.PersistedStateHeight()); err != nil {
		n.t.Fatal(err)
	}
	for p.Work() {
	}
	n.extend(c, chainHeight)
	n.peers = append(n.peers, p)
	for _, client := range n.clients {
		client.connect(p)
	}
	return p
}

// addClient adds a node without blocks.
func (n *testNetwork) addClient(keepBlocks uint64) *testClient {
	n.t.Helper()
	c := &testClient{network: n, db: &stagingStore{Store: store.NewMemory().Store}}
	c.chain = n.openChain(c.db, 0)
	c.Client = NewClient(Config{
		Network: n.source.Genesis.Network(), Self: types.PublicKey{0, byte(len(n.clients))}, KeepBlocks: keepBlocks,
		Chain: c, Store: c.db, Links: c, Peers: peers.NewTracker(clock.System{}), Clock: clock.System{}, Logger: slog.New(slog.DiscardHandler),
		Enqueue: n.enqueue, Fail: func(err error) { c.failed = err },
	})
	n.clients = append(n.clients, c)
	return c
}

// connect connects the client to a peer that has pruned the blocks below its snapshot.
func (c *testClient) connect(p *testPeer) {
	c.Peers.Connect(p.key)
	c.Peers.Report(p.key, &peers.Status{Height: chainHeight, Earliest: snapshotHeight, Snapshot: snapshotHeight})
}

func (c *testClient) disconnect(p *testPeer) {
	c.Peers.Disconnect(p.key)
	c.OnDisconnect(p.key)
}

func (n *testNetwork) enqueue(call func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.queue = append(n.queue, call)
}

// dequeue returns the oldest call, nil if there is none.
func (n *testNetwork) dequeue() func() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(n.queue) == 0 {
		return nil
	}
	call := n.queue[0]
	n.queue = n.queue[1:]
	return call
}

// run delivers messages until none is left.
func (n *testNetwork) run() {
	for call := n.dequeue(); call != nil; call = n.dequeue() {
		call()
	}
}

// wait polls the clients once per second.
func (n *testNetwork) wait(seconds int) {
	for range seconds {
		for _, c := range n.clients {
			c.Poll()
		}
		n.run()
		time.Sleep(time.Second)
		synctest.Wait()
		n.run()
	}
}

func (c *testClient) Next() *validation.HeightContext { return c.chain.Next() }

func (c *testClient) InstallSnapshot(header *types.Header, state types.Hash) {
	if err := c.chain.InstallSnapshot(header, state, func() {}); err != nil {
		c.network.t.Error(err)
	}
}

func (c *testClient) Send(to types.PublicKey, _ p2p.Kind, payload []byte) bool {
	for _, p := range c.network.peers {
		if p.key != to || !c.Peers.Get(to).Connected {
			continue
		}
		request, _, _ := DecodePiece(payload)
		p.requests = append(p.requests, request)
		c.network.enqueue(func() {
			if err := p.HandleRequest(c.Self, payload); err != nil {
				c.network.t.Error(err)
			}
			for p.Work() {
			}
		})
		return true
	}
	return false
}

func (p *testPeer) Send(to types.PublicKey, _ p2p.Kind, payload []byte) bool {
	request, content, _ := DecodePiece(payload)
	if content = p.respond(request, content); content == nil {
		return true
	}
	for _, c := range p.network.clients {
		if c.Self == to {
			p.network.enqueue(func() { _ = c.HandleResponse(p.key, request.Encode(content)) })
		}
	}
	return true
}

// expectHeight checks how far a client is, and its state.
func (c *testClient) expectHeight(height uint64) {
	c.network.t.Helper()
	if c.failed != nil {
		c.network.t.Fatal(c.failed)
	}
	if got := c.chain.Head().Height; got != height {
		c.network.t.Fatalf("the client has height %d, want %d", got, height)
	}
	if next := &c.network.source.Blocks[height].Header; c.chain.State().Digest() != next.State {
		c.network.t.Errorf("the state of height %d differs", height)
	}
}

// stagingStore counts the entries that are staged.
type stagingStore struct {
	store.Store
	staged int
}

func (s *stagingStore) StageSnapshot(entries ...store.Change) error {
	s.staged += len(entries)
	return s.Store.StageSnapshot(entries...)
}

func (s *stagingStore) DiscardStaged() error {
	s.staged = 0
	return s.Store.DiscardStaged()
}
