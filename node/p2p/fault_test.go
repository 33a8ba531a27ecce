package p2p

import (
	"context"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// faultDialer dials for a node and records the connections, so that a test can cut or freeze them.
type faultDialer struct {
	mu    sync.Mutex
	conns []*faultConn
}

func (w *faultDialer) dial(ctx context.Context, _, address string) (net.Conn, error) {
	c, err := virtualtest.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	one := &faultConn{Conn: c, blackholed: make(chan struct{}), closed: make(chan struct{})}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.conns = append(w.conns, one)
	return one, nil
}

// forEach calls f for all recorded connections and removes them from the record.
func (w *faultDialer) forEach(f func(*faultConn)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, one := range w.conns {
		f(one)
	}
	w.conns = nil
}

// faultConn is a connection that can be cut or frozen. A frozen connection stays open but transfers
// nothing.
type faultConn struct {
	net.Conn
	blackholed, closed chan struct{}
	closeOnce          sync.Once
	mu                 sync.Mutex
	deadline           time.Time
}

func (w *faultConn) reset()     { w.Conn.(*net.TCPConn).SetLinger(0); w.Conn.Close() }
func (w *faultConn) blackhole() { close(w.blackholed); w.Conn.SetReadDeadline(time.Unix(1, 0)) }

func (w *faultConn) Read(p []byte) (int, error) {
	n, err := w.Conn.Read(p)
	select {
	case <-w.blackholed:
		w.mu.Lock()
		left := time.Until(w.deadline)
		w.mu.Unlock()
		select {
		case <-w.closed:
		case <-time.After(left):
		}
		return 0, os.ErrDeadlineExceeded
	default:
		return n, err
	}
}

func (w *faultConn) Write(p []byte) (int, error) {
	select {
	case <-w.blackholed:
		return len(p), nil
	default:
		return w.Conn.Write(p)
	}
}

func (w *faultConn) SetReadDeadline(t time.Time) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.deadline = t
	return w.Conn.SetReadDeadline(t)
}

func (w *faultConn) Close() error {
	w.closeOnce.Do(func() { close(w.closed) })
	return w.Conn.Close()
}

// eventCount returns how often the handler was notified of an event of a peer.
func (n *testNode) eventCount(peer *testNode, what string) int {
	return strings.Count(n.eventsOf(peer.key), what)
}

func newFaultyPair(t *testing.T, times timeoutConfig) (a, b *testNode, w *faultDialer) {
	w = &faultDialer{}
	a = newNodeWithTimeouts(t, times, 0, func(c *Config) { c.Allowed = allow(1) })
	b = newNodeWithTimeouts(t, times, 1, func(c *Config) {
		c.Peers = []Peer{peerOf(0, a.Addr())}
		c.Dial = w.dial
	})
	a.Start()
	b.Start()
	waitAllUp(t, []*testNode{a, b})
	return a, b, w
}

func TestReconnectAfterReset(t *testing.T) {
	a, b, w := newFaultyPair(t, longTimeouts)
	for round := range 4 { // each link dies younger than stableLinkAge: the pauses grow
		w.forEach((*faultConn).reset)
		for _, n := range []struct{ node, peer *testNode }{{a, b}, {b, a}} {
			eventually(t, "the handler is notified of the loss", func() bool { return n.node.eventCount(n.peer, "down") > round })
		}
		eventually(t, "both are back", func() bool { return a.isUp(b.key) && b.isUp(a.key) })
	}
	a.Send(b.key, KindVote, []byte("vote"))
	eventually(t, "a vote", func() bool { return b.count() == 1 })
	if a.overlapDetected || b.overlapDetected {
		t.Error("LinkUp and LinkDown ran at once")
	}
}

// TestRestart: a node that comes back on the same port is linked again.
func TestRestart(t *testing.T) {
	address := reserveAddress(t)
	a := newNode(t, 0, func(c *Config) { c.Allowed, c.Listen = allow(1), address })
	a.Start()
	b := newNode(t, 1, func(c *Config) { c.Peers = []Peer{peerOf(0, a.Addr())} })
	b.Start()
	waitAllUp(t, []*testNode{a, b})
	a.Close()
	eventually(t, "the handler is notified of the loss", func() bool { return b.eventCount(a, "down") == 1 })
	eventually(t, "the problem is shown", func() bool { return strings.Contains(b.Peers()[0].LastError, "connection refused") })
	again := newNode(t, 0, func(c *Config) { c.Allowed, c.Listen = allow(1), address })
	again.Start()
	eventually(t, "the link is back", func() bool { return b.eventCount(a, "up") == 2 && again.isUp(b.key) })
	if strings.Count(b.logs.String(), "connection refused") != 1 {
		t.Errorf("an absent peer is logged again and again:\n%s", b.logs)
	}
}

// TestIdleTimeout: both sides close a connection to a silent peer and reconnect.
func TestIdleTimeout(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		times := defaultTimeouts
		a, b, w := newFaultyPair(t, times)
		downs := a.eventCount(b, "down") + b.eventCount(a, "down")
		w.forEach((*faultConn).blackhole)
		frozen := time.Now()
		eventually(t, "both give up", func() bool { return a.eventCount(b, "down")+b.eventCount(a, "down") >= downs+2 })
		if took := time.Since(frozen); took < times.idleTimeout/2 || took > times.idleTimeout+times.heartbeatInterval {
			t.Errorf("silence was noticed after %v, want about %v", took, times.idleTimeout)
		}
		eventually(t, "both are back", func() bool { return a.isUp(b.key) && b.isUp(a.key) })
		if !strings.Contains(b.logs.String(), "no data from the peer for 4s") {
			t.Error("the log does not say why")
		}
	})
}

// TestIdleAndBusyLinksStayUp: a link without messages and one with a slow Handler do not time out.
func TestIdleAndBusyLinksStayUp(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		times := defaultTimeouts
		busy := make(chan struct{})
		a := newNodeWithTimeouts(t, times, 0, func(c *Config) { c.Allowed = allow(1) })
		a.beforeMessage = func(kind Kind) {
			if kind == KindRecords {
				<-busy
			}
		}
		b := newNodeWithTimeouts(t, times, 1, func(c *Config) { c.Peers = []Peer{peerOf(0, a.Addr())} })
		a.Start()
		b.Start()
		waitAllUp(t, []*testNode{a, b})
		b.Send(a.key, KindRecords, []byte("held"))
		b.Send(a.key, KindStatus, []byte("behind it"))
		time.Sleep(10 * times.idleTimeout) // what is tested is that nothing happens meanwhile
		close(busy)
		eventually(t, "both messages", func() bool { return a.count() == 2 })
		if got := a.eventsOf(b.key) + ", " + b.eventsOf(a.key); got != "up, up" {
			t.Errorf("the nodes received the close reasons %q", got)
		}
	})
}

// TestSlowReader: a peer that reads too slowly loses only its bulk link. Votes to it, and messages
// to other peers, continue. Once it reads again, the handler is notified that the peer is up.
func TestSlowReader(t *testing.T) {
	release := make(chan struct{})
	nodes := newNetwork(t, 3, nil)
	sender, slow, other := nodes[0], nodes[1], nodes[2]
	slow.recorder.beforeMessage = func(kind Kind) {
		if kind.Link() == BulkLink {
			<-release
		}
	}
	defer sync.OnceFunc(func() { close(release) })()
	waitAllUp(t, nodes)
	ups := sender.eventCount(slow, "up")

	payload := make([]byte, KindRecords.MaxBytes())
	sent := 0
	for sender.Send(slow.key, KindRecords, payload) {
		if !sender.Send(other.key, KindRecords, payload) {
			t.Fatal("the reader that keeps up was dropped")
		}
		sent++
		eventually(t, "the other reads", func() bool { return other.count() >= sent-8 })
		if sent > 1000 {
			t.Fatal("a gigabyte was queued for a peer that reads nothing")
		}
	}
	t.Logf("dropped after %d MiB", sent)
	if limit := queueLimits[BulkLink].bytes >> 20; sent < limit {
		t.Errorf("dropped after %d MiB, before the queue's %d were full", sent, limit)
	}
	for i := range 100 {
		if !sender.Send(slow.key, KindVote, []byte{byte(i)}) {
			t.Fatal("the vote link went with the bulk link")
		}
	}
	votes := func() (n int) {
		for _, m := range slow.all() {
			if m.kind == KindVote {
				n++
			}
		}
		return n
	}
	eventually(t, "votes pass a blocked bulk link", func() bool { return votes() == 100 })
	eventually(t, "the other has everything", func() bool { return other.count() == sent })
	if sender.eventCount(slow, "down") != 0 {
		t.Error("the loss of a bulk link was reported as the loss of the peer")
	}
	eventually(t, "the handler is notified again that both links are up", func() bool { return sender.eventCount(slow, "up") > ups })
	if got := strings.Count(sender.logs.String(), errSlowPeer.Error()); got != 1 {
		t.Errorf("the log has %d lines about the slow reader, want 1", got)
	}
	if got := sender.metric(t, "posnet_p2p_send_queue_overflows_total", "bulk"); got < 1 {
		t.Error("the drop was not counted")
	}
	release <- struct{}{}
}

// TestStalledWrite: a connection on which writes block for too long is closed, even if the queue
// has room.
func TestStalledWrite(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		release := make(chan struct{})
		defer close(release)
		a := newNode(t, 0, func(c *Config) { c.Allowed = allow(1) })
		a.beforeMessage = func(kind Kind) {
			if kind.Link() == BulkLink {
				<-release
			}
		}
		b := newNodeWithTimeouts(t, defaultTimeouts, 1, func(c *Config) { c.Peers = []Peer{peerOf(0, a.Addr())} })
		a.Start()
		b.Start()
		waitAllUp(t, []*testNode{a, b})
		for range 2 {
			b.Send(a.key, KindBlocksResponse, make([]byte, KindBlocksResponse.MaxBytes()))
		}
		eventually(t, "the write is given up", func() bool {
			return strings.Contains(b.logs.String(), "cannot write to the peer: the peer took too long")
		})
		if b.eventCount(a, "down") != 0 {
			t.Error("the loss of a bulk link was reported as the loss of the peer")
		}
	})
}
