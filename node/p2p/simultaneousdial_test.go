package p2p

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// dialBarrier synchronizes the dials of several nodes: each waits briefly for the others.
type dialBarrier struct {
	mu      sync.Mutex
	waiting int
	size    int
	open    chan struct{}
}

func (m *dialBarrier) dial(ctx context.Context, _, address string) (net.Conn, error) {
	m.mu.Lock()
	gate := m.open
	if m.waiting++; m.waiting == m.size {
		close(m.open)
		m.open, m.waiting = make(chan struct{}), 0
	}
	m.mu.Unlock()
	select {
	case <-gate:
	case <-time.After(50 * time.Millisecond):
	}
	return (&net.Dialer{}).DialContext(ctx, "tcp", address)
}

// TestSimultaneousDial: two nodes that dial each other simultaneously end up with one link of each
// kind, the same on both sides. Neither handler is notified of a link that is closed again.
func TestSimultaneousDial(t *testing.T) {
	suitetest.Long(t)

	for round := range suitetest.ByTier(t, 50, 200) {
		together := &dialBarrier{size: 4, open: make(chan struct{})} // two ends, two links
		nodes := newNetwork(t, 2, func(_ int, c *Config) { c.Dial = together.dial })
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]
		for _, kind := range linkKinds {
			eventually(t, "one link, the same on both sides", func() bool {
				atA, atB := a.activeLink(b.key, kind), b.activeLink(a.key, kind)
				one := a.metric(t, "posnet_p2p_connections", kind.String()) == 1 && b.metric(t, "posnet_p2p_connections", kind.String()) == 1
				return one && atA != nil && atB != nil && sameConnection(atA, atB)
			})
		}
		for i, node := range nodes {
			if got := node.eventsOf(nodes[1-i].key); got != "up" {
				t.Fatalf("round %d: node-%d received the events %q", round, i, got)
			}
			if node.overlapDetected {
				t.Fatalf("round %d: LinkUp and LinkDown ran at once", round)
			}
		}
		a.Send(b.key, KindVote, []byte("vote"))
		b.Send(a.key, KindRecords, []byte("records"))
		eventually(t, "a message each way", func() bool { return a.count() == 1 && b.count() == 1 })
		a.Close()
		b.Close()
		if t.Failed() {
			return
		}
	}
}

func sameConnection(a, b *link) bool {
	return a.ws.LocalAddr().String() == b.ws.RemoteAddr().String() && a.ws.RemoteAddr().String() == b.ws.LocalAddr().String()
}

// dialAttempt is the state of one dial in the model below.
type dialAttempt struct {
	dialer   int
	claim    *link // with which the dialer claims its slot
	step     int
	previous *link    // the link of the listener when it sent its hello
	ends     [2]*link // what each node made of it
	failed   bool
}

// slotModel runs the handshakes for one slot of two meshes, without connections, in any order that
// a network can cause.
type slotModel struct {
	t        *rapid.T
	nodes    [2]*Mesh
	peers    [2]*peer // as the other sees it
	attempts []*dialAttempt
}

func (m *slotModel) linkOf(node int) *link { return m.peers[node].links[VoteLink] }

// running returns the unfinished attempt of a dialer, which has at most one.
func (m *slotModel) running(dialer int) *dialAttempt {
	for _, a := range m.attempts {
		if a.dialer == dialer && !a.failed && a.step < 5 {
			return a
		}
	}
	return nil
}

// begin makes a node dial, unless it has a link.
func (m *slotModel) begin(dialer int) {
	a := &dialAttempt{dialer: dialer, claim: &link{}}
	if m.running(dialer) == nil && m.linkOf(dialer) == nil && m.nodes[dialer].claimSlot(a.claim, m.peers[dialer].Key, VoteLink) {
		m.attempts = append(m.attempts, a)
	}
}

// loseLink makes one node notice that its link is lost. The other end may not notice it.
func (m *slotModel) loseLink(node int) {
	if l := m.linkOf(node); l != nil {
		m.drop(node, l)
	}
}

func (m *slotModel) drop(node int, l *link) {
	if l.ctx.Err() == nil {
		l.cancel(errSlowPeer)
		m.nodes[node].detach(l)
	}
}

// advance executes the next step of an attempt: the listener's hello, the dialer's check and
// confirmation, the listener's decision, the dialer's decision.
func (m *slotModel) advance(a *dialAttempt) {
	d, l := a.dialer, 1-a.dialer
	switch a.step {
	case 0:
		a.previous = m.linkOf(l)
	case 1:
		a.failed = m.linkOf(d) != nil
	case 2:
		a.failed = !m.attach(a, l, a.previous)
	case 3:
		a.failed = !m.attach(a, d, nil)
	}
	a.step++
	if a.failed || a.step == 4 {
		a.step = 5
		m.nodes[d].releaseSlot(a.claim, m.peers[d].Key, VoteLink)
	}
	if a.failed && a.ends[l] != nil { // the dialer closes, and the listener is notified
		m.drop(l, a.ends[l])
	}
}

func (m *slotModel) attach(a *dialAttempt, node int, seen *link) bool {
	l := m.nodes[node].newLink(nil, node != a.dialer)
	l.key = m.peers[node].Key
	before := m.linkOf(node)
	if m.nodes[node].attach(l, VoteLink, seen) != nil {
		return false
	}
	a.ends[node] = l
	if before != nil { // the node closes it, and the other end is notified
		m.drop(node, before)
		for _, other := range m.attempts {
			if other.ends[node] == before && other.ends[1-node] != nil {
				m.drop(1-node, other.ends[1-node])
			}
		}
	}
	return true
}

// TestSimultaneousDialConverges: after any order of handshakes and lost links, both nodes end up
// with the two ends of one connection.
func TestSimultaneousDialConverges(t *testing.T) {
	newModel := func(t *rapid.T) *slotModel {
		m := &slotModel{t: t}
		for i := range m.nodes {
			mesh, err := New(Config{Key: testKey(i), Network: testNetwork, Handler: &recorder{}, Listener: unusedListener{},
				Peers: []Peer{{Key: testKey(1 - i).Public(), Address: "x:1"}}})
			if err != nil {
				t.Fatal(err)
			}
			m.nodes[i], m.peers[i] = mesh, mesh.peers[testKey(1-i).Public()]
		}
		return m
	}
	rapid.Check(t, func(t *rapid.T) {
		m := newModel(t)
		for range rapid.IntRange(0, 60).Draw(t, "steps") {
			switch rapid.IntRange(0, 9).Draw(t, "what") {
			case 0, 1:
				m.begin(rapid.IntRange(0, 1).Draw(t, "dialer"))
			case 2:
				m.loseLink(rapid.IntRange(0, 1).Draw(t, "loser"))
			default:
				if a := m.running(rapid.IntRange(0, 1).Draw(t, "of")); a != nil {
					m.advance(a)
				}
			}
		}
		m.settle()
		if m.linkOf(0) == nil || m.linkOf(1) == nil {
			t.Fatalf("a node that holds no link gets none: %p, %p", m.linkOf(0), m.linkOf(1))
		}
		m.timeOut()
		m.settle()
		if !m.isConsistent() {
			t.Fatalf("the nodes hold different links: %p, %p", m.linkOf(0), m.linkOf(1))
		}
	})
}

// settle runs all attempts to their end, including those that the nodes start meanwhile.
func (m *slotModel) settle() {
	for range 30 {
		for dialer := range 2 {
			m.begin(dialer)
			if a := m.running(dialer); a != nil {
				m.advance(a)
			}
		}
	}
}

// timeOut closes links that the other node does not have, as the idle timeout would.
func (m *slotModel) timeOut() {
	if !m.isConsistent() {
		m.loseLink(0)
		m.loseLink(1)
	}
}

// isConsistent reports whether the nodes have the two ends of one connection.
func (m *slotModel) isConsistent() bool {
	for _, a := range m.attempts {
		if a.ends[0] != nil && a.ends[0] == m.linkOf(0) && a.ends[1] == m.linkOf(1) {
			return true
		}
	}
	return false
}

// unusedListener is a listener that the model does not use.
type unusedListener struct{ net.Listener }

// TestNewLinkFromRestartedPeer: if a peer restarts without closing its links, a node replaces them
// by the peer's new links at once. This does not depend on which side dialed the old links or has
// the smaller key.
func TestNewLinkFromRestartedPeer(t *testing.T) {
	for own := range 2 {
		for _, dialed := range []bool{true, false} {
			t.Run(fmt.Sprintf("key %d, dialed %v", own, dialed), func(t *testing.T) {
				virtualtest.Test(t, func(t *testing.T) { testRestartedPeer(t, own, dialed) })
			})
		}
	}
}

func testRestartedPeer(t *testing.T, own int, dialed bool) {
	peer := testKey(1 - own).Public()
	other := newRawListener(t, 1-own)
	node := newNode(t, own, func(c *Config) {
		c.Allowed = allow(1 - own)
		if dialed {
			c.Peers = []Peer{peerOf(1-own, other.Listener.Addr())}
		}
	})
	node.Start()
	var old *rawPeer
	for _, kind := range linkKinds {
		if dialed {
			end, wanted := other.next(t, 0)
			end.completeListenerHandshake(wanted)
			old = end
		} else {
			old = dialRaw(t, node.Addr(), 1-own)
			old.completeDialerHandshake(kind)
		}
	}
	eventually(t, "the first links", func() bool { return node.isUp(peer) })

	began := time.Now()
	restarted := newNode(t, 1-own, func(c *Config) { c.Peers = []Peer{peerOf(own, node.Addr())} })
	restarted.Start()
	eventually(t, "both see the new links", func() bool {
		return restarted.isUp(node.key) && node.isUp(peer) && strings.Contains(node.eventsOf(peer), "down")
	})
	if took := time.Since(began); took > defaultTimeouts.idleTimeout/2 {
		t.Errorf("it took %v: the old links were waited for", took)
	}
	if _, closed := old.receive(); closed == nil || closed.Text != errReplaced.reason {
		t.Errorf("the close frame of the old link is %v", closed)
	}
	eventually(t, "one vote link", func() bool { return node.metric(t, "posnet_p2p_connections", "vote") == 1 })
	restarted.Send(node.key, KindVote, []byte("vote"))
	eventually(t, "a vote over the new link", func() bool { return node.count() == 1 })
}
