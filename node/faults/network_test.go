package faults_test

import (
	"testing"

	"github.com/posnet/posnet/node/rpc/message"
)

// TestNetwork disconnects one of four nodes. The others commit blocks, and the node catches up afterwards.
func TestNetwork(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)

	// An order expires, so each wait renews it.
	disconnect := func() {
		n.order(message.Faults{Disconnect: []string{"dave"}}, alice, bob, carol)
		n.order(message.Faults{Disconnect: []string{"alice", "bob", "carol"}}, dave)
	}
	disconnect()

	var start, crossed uint64
	for node := range n.clients {
		start = max(start, n.status(node).Height)
	}

	silentSince := start
	n.await(alice, "the links are silent during five blocks", func(s message.Status) bool {
		disconnect()
		if now := n.crossedMessages(); now != crossed {
			crossed, silentSince = now, max(start, s.Height)
		}
		return s.Height >= silentSince+5
	})

	s := n.status(dave)
	if s.Faults == nil || s.Faults.Test != "byzantine" || len(s.Faults.Links) != 3 || s.Peers != 0 || s.Height > start+1 {
		t.Errorf("the disconnected node reports %+v with the faults %+v", s, s.Faults)
	}

	n.order(message.Faults{}, alice, bob, carol, dave)
	goal := n.status(alice).Height + 5
	for node := range n.clients {
		n.await(node, "it has caught up, and is connected", func(s message.Status) bool {
			return s.Height >= goal && s.Ready && s.Voting && s.Peers == 3
		})
	}
}

func (n *testNetwork) status(node int) message.Status {
	n.Helper()
	return n.await(node, "it responds", func(message.Status) bool { return true })
}

// crossedMessages counts the messages on links with faults, as both ends report them.
func (n *testNetwork) crossedMessages() (sum uint64) {
	n.Helper()

	for node := range n.clients {
		faults := n.status(node).Faults
		if faults == nil {
			n.Fatalf("node %d reports no faults", node)
		}

		for _, l := range faults.Links {
			sum += l.Sent + l.Received
		}
	}

	return sum
}
