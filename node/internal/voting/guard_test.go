package voting

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/internal/parttest"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/types"
)

// startWiped returns the guard of a validator that has caught up with its peers after the loss of its disk.
func startWiped(n *parttest.Node, askForBlock func(uint64)) *Guard {
	n.Commit()
	for _, name := range []string{"bob", "carol", "dave"} {
		n.Peers.Connect(parttest.Key(name))
		n.Peers.Report(parttest.Key(name), &peers.Status{Height: 1})
	}

	g := NewGuard(Config{
		Self: n.Self, ProposeTimeout: time.Second, AskForBlock: askForBlock,
		Chain: n.Chain, Signer: n.Signer, SignState: n.Data.SignState, Peers: n.Peers, Clock: n.Clock, Logger: n.Logger,
		Step: n.Step, Enqueue: n.Enqueue, Fail: n.Must,

		Mesh:       func() []p2p.PeerInfo { return nil },
		Uptime:     func() time.Duration { return suspensionLogDelay },
		Reevaluate: func() {},
	})
	g.Start()
	return g
}

// tick checks that no reason is outdated, because the main loop also calls Check between two calls of Explain.
func tick(t *testing.T, n *parttest.Node, g *Guard, seconds int) {
	for range seconds {
		n.Wait(time.Second)
		g.Check()
		if reason := g.Reason(); !g.Suspended() && reason != "" && reason != g.floorReason() {
			t.Fatalf("a validator votes, but reports: %s", reason)
		}
		g.Explain()
	}
}

func report(g *Guard, round uint32, names ...string) {
	for _, name := range names {
		g.ObserveRound(parttest.Key(name), consensus.RoundStatus{Height: 2, Round: round})
	}
}

func TestSkipsReportedRounds(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		g := startWiped(n, nil)
		tick(t, n, g, 30)
		if !g.Suspended() || !strings.Contains(g.Reason(), "bob") || n.Logged("voting is suspended") != 1 {
			t.Fatalf("without reports of rounds: suspended %v, reason %q", g.Suspended(), g.Reason())
		}

		report(g, 3, "bob", "carol", "dave")
		tick(t, n, g, 12)
		if g.Suspended() || !strings.Contains(g.Reason(), "only from round 5 on") {
			t.Fatalf("suspended %v, reason %q", g.Suspended(), g.Reason())
		}

		early := consensus.Sign{Message: &types.Vote{Kind: types.Precommit, Height: 2, Round: 4}}
		a, ok := g.KeepAboveFloor(early)
		if v := a.Message.(*types.Vote); !ok || v.Kind != types.Prevote || v.Round != 5 {
			t.Fatalf("a precommit below the floor becomes %+v, %v", v, ok)
		}

		_, err := n.Signer.Sign(a.Message, nil, nil)
		n.Must(err)
		if _, ok := g.KeepAboveFloor(early); ok {
			t.Error("the prevote at the floor is signed twice")
		}
	})
}

// Peers that have lost their disks report too, but sign nothing.
func TestWithStakingOnlySignersReplaceAMissingReport(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		var asked uint64
		g := startWiped(n, func(height uint64) { asked = height })
		report(g, 0, "bob", "carol")
		tick(t, n, g, 30)
		if g.RequestBlock(); !g.Suspended() || asked != 2 {
			t.Fatalf("suspended %v, asked for block %d", g.Suspended(), asked)
		}

		for _, name := range []string{"bob", "carol"} {
			g.ObserveSigned(&types.Candidate{Height: 2, Validator: parttest.Key(name)})
		}
		if tick(t, n, g, 1); g.Suspended() || n.Signer.Floor().Height != 3 {
			t.Errorf("suspended %v, floor %+v", g.Suspended(), n.Signer.Floor())
		}
	})
}
