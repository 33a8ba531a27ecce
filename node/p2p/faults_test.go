package p2p

import (
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/types"
)

// faultOf returns the status of the fault between a node and a peer.
func (n *testNode) faultOf(peer *testNode) FaultStatus { return n.Faults()[peer.key] }

func disconnect(peer *testNode) map[types.PublicKey]Fault {
	return map[types.PublicKey]Fault{peer.key: {Disconnected: true}}
}

// TestDisconnectedLinkIsSilent disconnects two of three nodes from each other, and connects them again.
func TestDisconnectedLinkIsSilent(t *testing.T) {
	nodes := newNetwork(t, 3, nil)
	waitAllUp(t, nodes)
	a, b, c := nodes[0], nodes[1], nodes[2]
	a.SetFaults(disconnect(b))
	eventually(t, "the handler of a is notified", func() bool { return a.eventsOf(b.key) == "up down" })

	// b has no order yet. Its messages reach a, which counts and drops them.
	b.Send(a.key, KindVote, []byte("from b"))
	eventually(t, "a counts the message of b", func() bool { return a.faultOf(b).Received == 1 })
	b.SetFaults(disconnect(a))
	eventually(t, "the handler of b is notified", func() bool { return b.eventsOf(a.key) == "up down" })
	if a.Send(b.key, KindVote, nil) || b.Send(a.key, KindRecords, nil) {
		t.Error("a message to a disconnected peer is accepted")
	}
	for _, node := range nodes {
		node.Broadcast(KindVote, []byte("to all"))
	}
	eventually(t, "c is connected to both", func() bool { return a.count() == 1 && b.count() == 1 && c.count() == 2 })
	for _, node := range []*testNode{a, b} {
		if from := node.all()[0].from; from != c.key {
			t.Errorf("%s received a message of %s", node.config.Name, from.Short())
		}
	}
	if infos := a.Peers(); infos[0].Up || !infos[0].Disconnected || !infos[1].Up || infos[1].Disconnected {
		t.Errorf("a reports the peers %+v", infos)
	}
	a.SetFaults(disconnect(b)) // a renewed order keeps the counters
	if f, g := a.faultOf(b), b.faultOf(a); f.Sent+g.Sent+g.Received != 0 || f.Received != 1 {
		t.Errorf("messages crossed the link: %+v, %+v", f, g)
	}

	a.SetFaults(nil)
	b.SetFaults(nil)
	eventually(t, "both are connected again", func() bool { return a.isUp(b.key) && b.isUp(a.key) })
	if !a.Send(b.key, KindVote, []byte("again")) {
		t.Error("a message to a connected peer is not sent")
	}
	eventually(t, "b receives the message", func() bool { return b.count() == 2 })
	if len(a.Faults()) != 0 {
		t.Errorf("a has the faults %v", a.Faults())
	}
}

// TestCutLink checks that a cut drops new and waiting messages in one direction, and that the links stay open.
func TestCutLink(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]

		a.SetFaults(map[types.PublicKey]Fault{b.key: {Delay: 100 * time.Millisecond}})
		a.Send(b.key, KindVote, []byte("waits"))
		a.SetFaults(map[types.PublicKey]Fault{b.key: {Cut: true}})

		// Dropped messages must not replace heartbeats.
		const count = 30
		for range count {
			if !a.Send(b.key, KindVote, nil) {
				t.Fatal("the sender notices the cut")
			}
			a.Broadcast(KindRecords, nil)
			b.Send(a.key, KindVote, nil)
			time.Sleep(a.timeouts.idleTimeout / 10)
		}
		eventually(t, "a receives all messages", func() bool { return a.count() == count })
		if f := a.faultOf(b); b.count() != 0 || f.Sent != 0 || f.Received != count {
			t.Errorf("b received %d messages, and a reports %+v", b.count(), f)
		}

		a.Send(b.key, KindVote, []byte("last of the cut"))
		a.SetFaults(nil)
		a.Send(b.key, KindVote, []byte("again"))
		eventually(t, "b receives a message", func() bool { return b.count() > 0 })
		if first := string(b.all()[0].payload); first != "again" {
			t.Errorf("the first message after the cut is %q", first)
		}
		if a.eventsOf(b.key) != "up" || b.eventsOf(a.key) != "up" {
			t.Errorf("the handlers received the events %q and %q", a.eventsOf(b.key), b.eventsOf(a.key))
		}
	})
}

// TestDelayedMessages checks that delayed messages are late and in order, even if the delay gets shorter.
func TestDelayedMessages(t *testing.T) {
	virtualtest.Test(t, func(t *testing.T) {
		nodes := newNetwork(t, 2, nil)
		waitAllUp(t, nodes)
		a, b := nodes[0], nodes[1]
		const delay = 100 * time.Millisecond
		a.SetFaults(map[types.PublicKey]Fault{b.key: {Delay: 2 * delay}})
		start := time.Now()
		const count = 20
		for i := range count {
			if i == count/2 {
				a.SetFaults(map[types.PublicKey]Fault{b.key: {Delay: delay}})
			}
			a.Send(b.key, KindVote, []byte{byte(i)})
		}
		eventually(t, "all messages", func() bool { return b.count() == count })
		if passed := time.Since(start); passed < delay {
			t.Errorf("messages with a delay of %v came after %v", delay, passed)
		}
		for i, m := range b.all() {
			if m.payload[0] != byte(i) {
				t.Fatalf("message %d came at position %d", m.payload[0], i)
			}
		}
		if events := a.eventsOf(b.key); events != "up" {
			t.Errorf("the handler received the events %q", events)
		}
	})
}

// TestFaultOfReconnectedPeer checks that a fault applies to new links and to peers that were unknown
// when it was set.
func TestFaultOfReconnectedPeer(t *testing.T) {
	node := newNode(t, 0, nil)
	key := testKey(1).Public()
	node.SetFaults(map[types.PublicKey]Fault{key: {Disconnected: true}})
	for i := range 2 {
		vote, bulk := fakeLink(node.Mesh), fakeLink(node.Mesh)
		if err := errors.Join(node.attach(vote, VoteLink, nil), node.attach(bulk, BulkLink, nil)); err != nil {
			t.Fatal(err)
		}
		node.notifyHandler(vote.peer)
		if events := node.eventsOf(key); events != "" {
			t.Errorf("connection %d: the handler received %q", i, events)
		}
		if i == 1 {
			node.SetFaults(nil)
			if events := node.eventsOf(key); events != "up" {
				t.Errorf("after the fault: the handler received %q", events)
			}
		}
		node.detach(vote)
		node.detach(bulk)
		node.notifyHandler(vote.peer)
	}
	if len(node.peers) != 0 {
		t.Errorf("peers that are gone are remembered: %+v", node.Peers())
	}
}

func TestShorterDelayReleasesMessages(t *testing.T) {
	for _, next := range []time.Duration{0, time.Second} {
		virtualtest.Test(t, func(t *testing.T) {
			nodes := newNetwork(t, 2, nil)
			waitAllUp(t, nodes)
			a, b := nodes[0], nodes[1]

			a.SetFaults(map[types.PublicKey]Fault{b.key: {Delay: time.Hour}})
			a.Send(b.key, KindVote, []byte("first"))
			a.Send(b.key, KindVote, []byte("second"))
			time.Sleep(time.Second)

			a.SetFaults(map[types.PublicKey]Fault{b.key: {Delay: next}})
			eventually(t, "b receives both in order", func() bool { return b.count() == 2 && string(b.all()[0].payload) == "first" })
		})
	}
}
