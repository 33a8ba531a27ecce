package engine

import (
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// pausePoint is where the main loop is when a pause begins.
type pausePoint string

const (
	betweenCalls    pausePoint = "between two calls"
	beforeProposal  pausePoint = "before it sends a proposal"
	beforePrevote   pausePoint = "before it sends a prevote"
	beforePrecommit pausePoint = "before it sends a precommit"
	withinBroadcast pausePoint = "between two receivers of a message"
	withinCommit    pausePoint = "while it writes a block"
)

var pausePoints = []pausePoint{betweenCalls, beforeProposal, beforePrevote, beforePrecommit, withinBroadcast, withinCommit}

type plannedPause struct {
	point        pausePoint
	length       time.Duration
	wholeProcess bool          // connections, timers and clients wait too
	over         chan struct{} // closed at the end
}

// pausableNode is the clock and the links of an engine that a test can pause. As in the mesh, two connections lead to
// each peer, and one can overtake the other.
type pausableNode struct {
	clock.System
	node        *testNode
	planned     atomic.Pointer[plannedPause]
	frozenUntil atomic.Int64 // in Unix nanoseconds
	connections map[connectionKey]*pausableConnection

	mu        sync.Mutex
	committed map[types.Hash]time.Time // by record
}

type connectionKey struct {
	to   types.PublicKey
	link p2p.LinkKind
}

type pausableConnection struct {
	to      *pausableNode
	latency time.Duration
	queue   chan queuedMessage
}

// startPausable starts the nodes of a cluster, with a random latency for each connection.
func (w *testCluster) startPausable(random *rand.Rand) (nodes []*pausableNode) {
	for _, n := range w.nodes {
		p := &pausableNode{node: n, connections: map[connectionKey]*pausableConnection{}, committed: map[types.Hash]time.Time{}}
		n.data.Store = pausableStore{n.data.Store, p}

		e, err := New(Options{
			Genesis: w.genesis, Config: &n.config, Keys: n.keys, Data: n.data, Links: p, Clock: p, Logger: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			w.t.Fatal(err)
		}
		n.Engine, n.Backend = e, e.Backend()
		nodes = append(nodes, p)
	}

	for _, from := range nodes {
		for _, to := range nodes {
			if from != to {
				from.dial(to, p2p.VoteLink, between(random, latency/5, 2*latency))
				from.dial(to, p2p.BulkLink, between(random, latency/5, 2*latency))
			}
		}
	}

	for _, n := range w.nodes {
		n.Run()
		w.connect(n, n.Engine)
	}
	advanceTime(2 * votingDelay)
	return nodes
}

func between(random *rand.Rand, low, high time.Duration) time.Duration {
	return low + time.Duration(random.Int64N(int64(high-low)))
}

func (p *pausableNode) dial(to *pausableNode, link p2p.LinkKind, latency time.Duration) {
	c := &pausableConnection{to: to, latency: latency, queue: make(chan queuedMessage, 2048)}
	p.connections[connectionKey{to.node.key(), link}] = c

	p.node.links.wg.Go(func() {
		for {
			select {
			case m := <-c.queue:
				time.Sleep(time.Until(m.due))
				to.awaitProcess(latency) // so one connection after the other delivers its backlog
				m.deliver()
			case <-p.node.ctx.Done():
				return
			}
		}
	})
}

// plan makes the node pause when it next reaches the point of the pause.
func (p *pausableNode) plan(next *plannedPause) {
	p.planned.Store(next)
	p.node.enqueueCall(func() { p.reach(betweenCalls) })
}

func (p *pausableNode) reach(point pausePoint) {
	next := p.planned.Load()
	if next == nil || next.point != point || !p.planned.CompareAndSwap(next, nil) {
		return
	}

	if next.wholeProcess {
		p.frozenUntil.Store(time.Now().Add(next.length).UnixNano())
	}
	time.Sleep(next.length)
	close(next.over)
}

// awaitProcess returns at once, unless the whole process is paused. Then it returns a delay after the pause.
func (p *pausableNode) awaitProcess(delay time.Duration) {
	if left := time.Until(time.Unix(0, p.frozenUntil.Load())); left > 0 {
		time.Sleep(left + delay)
	}
}

func (p *pausableNode) AfterFunc(d time.Duration, f func()) clock.Timer {
	return time.AfterFunc(d, func() {
		p.awaitProcess(d / 1000) // in a fixed order
		f()
	})
}

func (p *pausableNode) Peers() []p2p.PeerInfo { return p.node.links.Peers() }

func (p *pausableNode) Send(to types.PublicKey, kind p2p.Kind, payload []byte) bool {
	c := p.connections[connectionKey{to, kind.Link()}]
	if c == nil {
		return false
	}

	c.queue <- queuedMessage{time.Now().Add(c.latency), func() { c.to.node.Message(p.node.self, kind, payload) }}
	return true
}

func (p *pausableNode) Broadcast(kind p2p.Kind, payload []byte) {
	switch kind {
	case p2p.KindProposal:
		p.reach(beforeProposal)
	case p2p.KindVote:
		if v, _ := types.DecodeVote(payload); v.Kind == types.Prevote {
			p.reach(beforePrevote)
		} else {
			p.reach(beforePrecommit)
		}
	}

	peers := p.node.config.Peers
	for i, peer := range peers {
		if i == len(peers)-1 && kind.Link() == p2p.VoteLink {
			p.reach(withinBroadcast)
		}
		p.Send(peer.Key, kind, payload)
	}
}

// committedAt returns when the node has written the block with a record.
func (p *pausableNode) committedAt(record types.Hash) (time.Time, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	at, ok := p.committed[record]
	return at, ok
}

type pausableStore struct {
	store.Store
	node *pausableNode
}

func (s pausableStore) Commit(heights ...store.Commit) error {
	time.Sleep(latency / 4) // the connections continue to read during any write
	s.node.reach(withinCommit)

	s.node.mu.Lock()
	defer s.node.mu.Unlock()
	for _, c := range heights {
		if c.Height == 0 {
			continue // genesis has no block
		}

		block, err := types.DecodeBlock(c.Block)
		if err != nil {
			return err
		}
		for _, id := range block.IDs() {
			s.node.committed[id] = time.Now()
		}
	}

	return s.Store.Commit(heights...)
}
