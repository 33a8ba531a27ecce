package peering

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p/peers"
)

func TestOnlyNewsReachesTheMainLoop(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		var reported []uint64
		x := &Exchange{
			Self: n.Self, Chain: n.Chain, Peers: n.Peers, Enqueue: n.Enqueue,
			IsIsolated: func() bool { return false },
			OnReport:   func(height uint64) { reported = append(reported, height) },
		}

		bob := parttest.Key("bob")
		n.Peers.Connect(bob)
		for _, height := range []uint64{0, 0, 5} {
			n.Must(x.ReceiveStatus(bob, (&peers.Status{Height: height}).Encode()))
		}
		if !slices.Equal(reported, []uint64{0, 5}) {
			t.Errorf("got the heights %v, want the first and the higher one", reported)
		}

		if x.ReceiveStatus(bob, []byte{1}) == nil {
			t.Error("a truncated status is accepted")
		}
	})
}

func TestMissingLinksAfterTheGracePeriod(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		var uptime time.Duration
		x := &Exchange{
			Self: n.Self, Chain: n.Chain, Peers: n.Peers, Step: n.Step,
			Uptime: func() time.Duration { return uptime },
		}
		n.Peers.Connect(parttest.Key("bob"))
		n.Peers.Connect(parttest.Key("carol"))

		x.ReportMissingLinks()
		if len(n.Events) > 0 || x.OnlineStake() != 8000 {
			t.Fatalf("at the start: events %v, online stake %d", n.Events, x.OnlineStake())
		}

		uptime = LinkGracePeriod
		x.ReportMissingLinks()
		want := []consensus.Event{consensus.PeerConnectionChanged{Validator: parttest.Key("dave")}}
		if got := slices.Compact(n.Events); !slices.Equal(got, want) {
			t.Errorf("got %v", got)
		}
	})
}
