package rejoin

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/parttest"
	_ "github.com/posnet/posnet/internal/testkits/suitetest" // isolates the tests from the host
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// startWiped returns the guard of a validator that has caught up with its peers after the loss of its disk.
func startWiped(n *parttest.Node, askForBlock func(uint64)) *Guard {
	n.Commit()
	for _, name := range []string{"bob", "carol", "dave"} {
		n.Peers.Connect(parttest.Key(name))
		n.Peers.Report(parttest.Key(name), &peers.Status{Height: 1, Voting: peers.VotingAllowed})
	}

	return startGuard(n, askForBlock)
}

func startGuard(n *parttest.Node, askForBlock func(uint64)) *Guard {
	started := n.Clock.Now()
	g := NewGuard(Config{
		Self: n.Self, ProposeTimeout: time.Second, AskForBlock: askForBlock,
		Chain: n.Chain, Signer: n.Signer, SignState: n.Data.SignState, Peers: n.Peers, Clock: n.Clock, Logger: n.Logger,
		Step: n.Step, Enqueue: n.Enqueue, Fail: n.Must,

		Mesh:       func() []p2p.PeerInfo { return nil },
		Uptime:     func() time.Duration { return n.Clock.Now().Sub(started) },
		RoundTrip:  func() time.Duration { return 0 },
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

// votingEvents returns what the guard has told the core about voting.
func votingEvents(n *parttest.Node) (allowed []bool) {
	for _, event := range n.Events {
		if e, ok := event.(consensus.VotingAllowed); ok {
			allowed = append(allowed, e.Allowed)
		}
	}
	return allowed
}

func TestCoreVotesOnlyAfterTheSuspension(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		g := startWiped(n, nil)
		report(g, 0, "bob", "carol", "dave")
		tick(t, n, g, 1)
		if got := votingEvents(n); !slices.Equal(got, []bool{false}) || !n.Data.SignState.Uncertain() {
			t.Fatalf("at the heights where it may have signed, the core has received %v", got)
		}

		n.Commit()
		n.Commit()
		tick(t, n, g, 2)
		if got := votingEvents(n); !slices.Equal(got, []bool{false, true}) {
			t.Errorf("above these heights, the core has received %v", got)
		}
		if n.Data.SignState.Uncertain() {
			t.Error("a restart would suspend the validator again")
		}
	})
}

// unwritableState is a double-sign state whose disk has failed.
type unwritableState struct{ store.SignState }

func (unwritableState) Save(store.SignValue, []byte) error { return errors.New("the disk has failed") }

func TestFailedWriteAllowsNoVote(t *testing.T) {
	for name, breakDisk := range map[string]func(*parttest.Node, *Guard){
		"of the floor": func(n *parttest.Node, g *Guard) {
			var err error
			g.Signer, err = signer.New(testchain.Key("alice"), n.Chain.State().Network(), unwritableState{g.SignState}, 2)
			n.Must(err)
		},
		"of the confirmation": func(_ *parttest.Node, g *Guard) { g.SignState = unwritableState{g.SignState} },
	} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			var failure error
			g := startWiped(n, nil)
			g.Fail = func(err error) { failure = err }
			breakDisk(n, g)

			report(g, 3, "bob", "carol", "dave")
			tick(t, n, g, 30)
			if got := votingEvents(n); failure == nil || slices.Contains(got, true) {
				t.Errorf("%s: the node has failed with %v, and the core has received %v", name, failure, got)
			}
		})
	}
}

func TestOwnVoteContradictsFirstStart(t *testing.T) {
	for _, hasVoted := range []bool{false, true} {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			g := startWiped(n, nil)
			g.SetFirstStart(true)
			if hasVoted {
				g.ObserveOwnVote(2)
			}

			if tick(t, n, g, 1); g.Suspended() != hasVoted {
				t.Errorf("a peer has its vote: %v, it is suspended: %v", hasVoted, g.Suspended())
			}
		})
	}
}

func TestEmptyValidatorsOfAStartedChain(t *testing.T) {
	startHeld := func(t *testing.T, n *parttest.Node) *Guard {
		g := startGuard(n, nil)
		g.SetHasStarted(true)
		for _, name := range []string{"bob", "carol", "dave"} {
			n.Peers.Connect(parttest.Key(name))
			n.Peers.Report(parttest.Key(name), &peers.Status{Voting: peers.VotingSuspended})
			g.ObserveRound(parttest.Key(name), consensus.RoundStatus{Height: 1, POLRound: types.NoRound})
		}

		if tick(t, n, g, 60); !g.MayHaveLostChain() || !strings.Contains(g.Reason(), "ChainLost") {
			t.Fatalf("suspended %v, reason %q", g.Suspended(), g.Reason())
		}
		return g
	}

	t.Run("vote once the loss is accepted", func(t *testing.T) {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			g := startHeld(t, n)
			g.SetHasStarted(false)
			if tick(t, n, g, 1); g.Suspended() {
				t.Errorf("it waits: %s", g.Reason())
			}
		})
	})

	t.Run("wait for the whole chain of a disk that returns", func(t *testing.T) {
		parttest.Run(t, func(t *testing.T, n *parttest.Node) {
			g := startHeld(t, n)
			n.Peers.Report(parttest.Key("bob"), &peers.Status{Height: 40, Voting: peers.VotingAllowed})
			for range 5 {
				n.Commit()
				if tick(t, n, g, 30); !g.Suspended() {
					t.Fatalf("it votes at height %d of 40", n.Chain.Next().Height)
				}
			}
		})
	})
}

func TestFloorIsLoweredAtItsLastHeight(t *testing.T) {
	parttest.Run(t, func(t *testing.T, n *parttest.Node) {
		g := startWiped(n, nil)
		n.Must(n.Signer.SetFloor(signer.Floor{Height: 3, Round: 9}))

		for _, want := range []signer.Floor{{Height: 3, Round: 9}, {Height: 3, Round: 2}, {}} {
			g.StartHeight()
			if _, prevotes := g.PrevoteAtFloor(); n.Signer.Floor() != want || prevotes != (want.Height > 0) {
				t.Errorf("at height %d, the floor is %+v, and it prevotes there: %v", n.Chain.Next().Height, n.Signer.Floor(), prevotes)
			}
			n.Commit()
		}
	})
}
