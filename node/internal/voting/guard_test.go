package voting

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/parttest"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/peers"
)

// startWiped returns the guard of a validator that has caught up with its peers after the loss of its disk.
func startWiped(n *parttest.Node, rejoin bool) *Guard {
	n.Commit()
	for _, name := range []string{"bob", "carol", "dave"} {
		n.Peers.Connect(parttest.Key(name))
		n.Peers.Report(parttest.Key(name), &peers.Status{Height: 1})
	}

	g := NewGuard(Config{
		Self: n.Self, ProposeTimeout: time.Second, Rejoin: rejoin,
		Chain: n.Chain, Signer: n.Signer, SignState: n.Data.SignState, Peers: n.Peers, Clock: n.Clock, Logger: n.Logger,
		Step: n.Step, Enqueue: n.Enqueue, Fail: n.Must,

		Mesh:       func() []p2p.PeerInfo { return nil },
		Uptime:     func() time.Duration { return suspensionLogDelay },
		Reevaluate: func() {},
		Sign: func(a consensus.Sign) []consensus.Event {
			_, err := n.Signer.Sign(a.Message, nil, nil)
			n.Must(err)
			return nil
		},
	})
	g.Start()
	return g
}

func tick(g *Guard, seconds int) {
	for range seconds {
		parttest.Wait(time.Second)
		g.Check()
		g.Explain()
	}
}

func TestVotesAfterATimeoutWithoutRejoinRule(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		g := startWiped(n, false)
		tick(g, 5)
		if !g.Suspended() || g.Reason() == "" || n.Logged("voting is suspended") != 1 {
			t.Fatalf("suspended %v, reason %q", g.Suspended(), g.Reason())
		}

		tick(g, 6)
		if last := n.Events[len(n.Events)-1]; last != (consensus.VotingAllowed{Allowed: true}) || g.Reason() != "" {
			t.Errorf("last event %+v, reason %q", last, g.Reason())
		}
	})
}

func TestRejoinRuleSkipsReportedRounds(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		g := startWiped(n, true)
		tick(g, 30)
		if !g.IsRejoining() || !strings.Contains(g.Reason(), "bob") {
			t.Fatalf("without reports of rounds: suspended %v, reason %q", g.Suspended(), g.Reason())
		}

		for _, name := range []string{"bob", "carol", "dave"} {
			g.ObserveRound(parttest.Key(name), consensus.RoundStatus{Height: 2, Round: 3})
		}
		tick(g, 12)
		if floor := n.Signer.Floor(); g.Suspended() || floor.Round <= 3 || !n.Signer.HasReached(floor.Round) {
			t.Errorf("suspended %v, floor %+v", g.Suspended(), floor)
		}
	})
}
