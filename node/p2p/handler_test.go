package p2p

import (
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

// reentrantHandler is a Handler that calls the mesh from its callbacks.
type reentrantHandler struct {
	recorder
	mesh  *Mesh
	ready chan struct{} // closed when mesh is set
}

func (c *reentrantHandler) LinkUp(peer types.PublicKey) {
	<-c.ready
	c.mesh.Send(peer, KindRoundStatus, []byte("summary"))
	c.mesh.Broadcast(KindStatus, []byte("status"))
	c.mesh.Peers()
	c.recorder.LinkUp(peer)
}

func (c *reentrantHandler) LinkDown(peer types.PublicKey) {
	<-c.ready
	c.mesh.Send(peer, KindRoundStatus, nil)
	c.mesh.Peers()
	c.recorder.LinkDown(peer)
}

func (c *reentrantHandler) Message(from types.PublicKey, kind Kind, payload []byte) {
	<-c.ready
	if kind == KindRoundStatus {
		c.mesh.Send(from, KindVote, []byte("response"))
	}
	c.mesh.Peers()
	c.recorder.Message(from, kind, payload)
}

// TestReentrantHandler: a Handler can send to a peer from LinkUp, and respond to a message from
// Message.
func TestReentrantHandler(t *testing.T) {
	callers := [2]*reentrantHandler{{ready: make(chan struct{})}, {ready: make(chan struct{})}}
	nodes := newNetwork(t, 2, func(n int, c *Config) { c.Handler = callers[n] })
	for n, c := range callers {
		c.mesh = nodes[n].Mesh
		close(c.ready)
	}
	for _, c := range callers {
		eventually(t, "summary, status and response", func() bool { return c.count() == 3 })
	}
	nodes[0].Close()
	eventually(t, "the handler is notified of the loss", func() bool { return strings.HasSuffix(callers[1].eventsOf(nodes[0].key), "down") })
}

// fakeLink is a link without a connection, for tests of the peer table.
func fakeLink(m *Mesh) *link {
	here, _ := net.Pipe()
	l := m.newLink(&conn{Conn: here}, false)
	l.key = testKey(1).Public()
	l.cancel(errSlowPeer)
	return l
}

// downHandler is a Handler with a function for LinkDown.
type downHandler struct {
	recorder
	onLinkDown func()
}

func (o *downHandler) LinkDown(types.PublicKey) { o.onLinkDown() }

// TestUnusedPeerIsRemoved: a disconnected peer is removed after LinkDown has returned, unless it
// has connected again.
func TestUnusedPeerIsRemoved(t *testing.T) {
	handler := &downHandler{}
	node := newNode(t, 0, func(c *Config) { c.Handler = handler })
	key := testKey(1).Public()
	attach := func(kind LinkKind) *link {
		l := fakeLink(node.Mesh)
		if err := node.attach(l, kind, nil); err != nil {
			t.Fatal(err)
		}
		return l
	}
	vote, bulk := attach(VoteLink), attach(BulkLink)
	first := vote.peer
	node.notifyHandler(first)
	told := false
	handler.onLinkDown = func() {
		node.detach(bulk)
		told = node.peers[key] == first
	}
	node.detach(vote)
	node.notifyHandler(first)
	if !told {
		t.Error("the peer was removed, or still connected, while LinkDown ran: LinkUp could run concurrently")
	}
	if len(node.peers) != 0 {
		t.Error("the peer is not forgotten")
	}
	next := attach(VoteLink)
	node.notifyHandler(first)
	if node.activeLink(key, VoteLink) != next {
		t.Error("the news of an old link made the node forget the new one")
	}
	node.detach(next)
}

// TestNotificationsAreOrdered: if several goroutines connect and disconnect a peer, the Handler is
// called by one at a time, and its last call matches the state of the link.
func TestNotificationsAreOrdered(t *testing.T) {
	node := newNode(t, 0, func(c *Config) { c.Allowed = allow(1) })
	key := testKey(1).Public()
	var wg sync.WaitGroup
	for range 4 {
		for _, kind := range linkKinds {
			wg.Go(func() {
				for range 100 {
					l := fakeLink(node.Mesh)
					if node.attach(l, kind, node.activeLink(key, kind)) != nil {
						continue // another took the place in between
					}
					node.notifyHandler(l.peer)
					time.Sleep(50 * time.Microsecond) // a life in which others come
					node.detach(l)
					node.notifyHandler(l.peer)
				}
			})
		}
	}
	wg.Wait()
	events := node.eventsOf(key)
	if node.overlapDetected {
		t.Error("two calls for one peer ran at once")
	}
	if !strings.HasPrefix(events, "up") || !strings.HasSuffix(events, "down") || strings.Contains(events, "down down") {
		t.Errorf("the handler received the events %q", events)
	}
	if len(node.Peers()) != 0 {
		t.Errorf("a peer that is gone is remembered: %+v", node.Peers())
	}
}

// TestReplacedLinkDeliversFirst: messages of a new link are delivered after the last message of the
// link that it replaces.
func TestReplacedLinkDeliversFirst(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		node := newNode(t, 0, func(c *Config) { c.Allowed = allow(1) })
		var entered atomic.Int32
		second := make(chan struct{})
		node.beforeMessage = func(Kind) {
			if entered.Add(1) == 2 {
				close(second)
				return
			}
			select {
			case <-second:
				t.Error("a message of the new link came during one of the old")
			case <-time.After(200 * time.Millisecond): // long enough for the second to come, were it let in
			}
		}
		node.Start()
		vote := []byte{byte(KindVote), 0, 0, 0, 1, 1}
		old := dialRaw(t, node.Addr(), 1)
		old.completeDialerHandshake(VoteLink)
		old.send(vote)
		eventually(t, "the first message", func() bool { return entered.Load() == 1 })
		replacement := dialRaw(t, node.Addr(), 1)
		replacement.completeDialerHandshake(VoteLink)
		vote[5] = 2
		replacement.send(vote)
		eventually(t, "both messages", func() bool { return node.count() == 2 })
		for i, m := range node.all() {
			if m.payload[0] != byte(i+1) {
				t.Errorf("message %d is %v", i, m.payload)
			}
		}
	})
}
