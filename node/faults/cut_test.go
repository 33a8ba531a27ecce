package faults_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/rpc/message"
)

// TestCut drops all messages to one of four nodes. Its own messages still arrive, and it catches up afterwards.
func TestCut(t *testing.T) {
	suitetest.FullOnly(t, "it waits for propose timeouts")
	t.Parallel()
	n := startNetwork(t)
	n.await(dave, "it is connected", func(s message.Status) bool { return s.Peers == 3 && s.Height > 0 })

	toDave := message.Faults{Cut: []string{"dave"}}
	n.order(toDave, alice, bob, carol)

	var start uint64
	for node := range n.clients {
		start = max(start, n.status(node).Height)
	}

	// An order expires, so each wait renews it.
	s := n.await(alice, "it commits blocks, and receives messages of dave", func(s message.Status) bool {
		n.order(toDave, alice, bob, carol)
		return s.Height >= start+3 && s.Faults != nil && s.Faults.Links[0].Received > 0
	})
	if l := s.Faults.Links[0]; len(s.Faults.Links) != 1 || !l.Cut || l.Disconnected || l.Delay != 0 {
		t.Errorf("the sender reports %+v", s.Faults)
	}
	if s := n.status(dave); s.Faults != nil || s.Height > start+1 {
		t.Errorf("after a cut at height %d, the receiver reports %+v", start, s)
	}

	n.order(message.Faults{}, alice, bob, carol)
	n.await(dave, "it has caught up", func(now message.Status) bool { return now.Height > s.Height && now.Voting })
}

// TestCutIsSigned checks that the signature of an order fails if its cut is changed. So a node that does not know
// the field cannot accept the rest of the order.
func TestCutIsSigned(t *testing.T) {
	t.Parallel()
	n := startNetwork(t)
	c := n.clients[alice]

	for name, tt := range map[string]struct {
		signed, sent []string
		censor       bool
	}{
		"removed":                  {signed: []string{"dave"}},
		"removed from misbehavior": {signed: []string{"dave"}, censor: true},
		"added":                    {sent: []string{"dave"}},
		"replaced":                 {signed: []string{"dave"}, sent: []string{"carol"}},
	} {
		var challenge message.Challenge
		if err := c.Do(t.Context(), message.OpChallenge, nil, &challenge); err != nil {
			t.Fatal(err)
		}

		order := message.NewFaultOrder(message.Faults{
			Test: "one-way", Disconnect: []string{"bob"}, Cut: tt.signed, Censor: tt.censor,
			Duration: message.MaxFaultDuration,
		}, challenge, n.authority)
		order.Cut = tt.sent

		err := c.Do(t.Context(), message.OpFaults, order, &message.FaultStatus{})
		if err == nil || !strings.Contains(err.Error(), "not signed by the network's authority") {
			t.Errorf("%s: the error is %v", name, err)
		}
	}

	if faults := n.status(alice).Faults; faults != nil {
		t.Errorf("the node has the faults %v", faults)
	}

	n.order(message.Faults{Disconnect: []string{"bob"}, Cut: []string{"dave"}}, alice)
	const want = "disconnected from bob and messages to dave dropped by test byzantine, "
	if text := n.status(alice).Faults.String(); !strings.HasPrefix(text, want) {
		t.Errorf("after an unchanged order, the faults are %q", text)
	}
}
