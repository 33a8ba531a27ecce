package sim

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain/equivocation"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// forSeeds runs a subtest, named by its seed, on networks that have committed their first blocks.
func forSeeds(t *testing.T, seeds uint64, test func(*testing.T, *Network)) {
	for seed := range seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			n := newTestNetwork(t, seed, nil)
			n.advance(t, 5*time.Second)
			test(t, n)
		})
	}
}

func (n *Network) order(t *testing.T, f message.Faults, nodes ...int) {
	t.Helper()
	for _, node := range nodes {
		if err := n.SetMisbehavior(node, f); err != nil {
			t.Fatal(err)
		}
	}
}

func (n *Network) status(t *testing.T, node int) message.Status {
	t.Helper()
	s, err := n.Backend(node).Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func (n *Network) advanceUntil(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := n.Now() + 5*time.Minute; !holds(); n.advance(t, 100*time.Millisecond) {
		if n.Now() > deadline {
			t.Fatalf("timed out until %s: %s", what, n.w.nodeStates())
		}
	}
}

func (n *Network) advanceBlocks(t *testing.T, node int, blocks uint64) {
	t.Helper()
	want := n.w.reference.height() + blocks
	n.advanceUntil(t, "the chain grows", func() bool { return n.Backend(node).Head() >= want })
}

// Each test leaves evidence of its own at all other nodes, also after their stores are full.
func TestOrderedEquivocationBecomesEvidence(t *testing.T) {
	forSeeds(t, 2, func(t *testing.T, n *Network) {
		for _, proposals := range []uint64{equivocation.MaxPerValidator, 1, 1} {
			n.order(t, message.Faults{Equivocate: true}, 0)
			n.advanceUntil(t, "it has proposed", func() bool { return n.Misbehavior(0).Equivocate.Proposals >= proposals })
			effect := n.Misbehavior(0).Equivocate

			n.order(t, message.Faults{}, 0)
			n.advanceBlocks(t, 0, 3)
			n.Stop(1)
			n.Start(1)

			want := message.Equivocator{Name: "validator-0", Height: effect.LastHeight}
			for node := 1; node < 5; node++ {
				s := n.status(t, node)
				if len(s.Equivocators) != 1 || s.Equivocators[0] != want || s.Evidence != 2*equivocation.MaxPerValidator {
					t.Fatalf("node %d has %d pieces against %v, want %v", node, s.Evidence, s.Equivocators, want)
				}
				if e := n.Backend(node).ProposalEvidence(1)[0]; e.Height < effect.FirstHeight || !e.Valid(s.NetworkID) {
					t.Fatalf("node %d has %+v after %+v", node, e, effect)
				}
			}
			n.advanceBlocks(t, 1, 1)
		}
	})
}

// With one validator down, rounds fail and each quorum needs the equivocator. A lock on a block that it has
// made up would halt the chain.
func TestEquivocatorKeepsItsLock(t *testing.T) {
	forSeeds(t, 4, func(t *testing.T, n *Network) {
		n.Stop(3)
		n.order(t, message.Faults{Equivocate: true}, 0)
		n.advanceBlocks(t, 1, 15)
	})
}

// A validator knows what it has sent, so its own misbehavior is no reason to accuse its peers.
func TestMisbehavingValidatorAccusesNoPeer(t *testing.T) {
	for name, order := range map[string]message.Faults{
		"equivocate": {Equivocate: true}, "withhold": {Withhold: true}, "censor": {Censor: true}, "forge": {Forge: true},
	} {
		t.Run(name, func(t *testing.T) {
			forSeeds(t, 2, func(t *testing.T, n *Network) {
				n.order(t, order, 0)
				n.advanceBlocks(t, 0, 20)
				n.order(t, message.Faults{}, 0)
				n.advanceBlocks(t, 0, 3)

				if s := n.status(t, 0); len(s.InvalidVotes)+len(s.InvalidProposals) > 0 {
					t.Errorf("it lists the votes %+v and the proposals %+v", s.InvalidVotes, s.InvalidProposals)
				}
			})
		})
	}
}

func TestOrderExemptsOnlyItsOwnMessages(t *testing.T) {
	forSeeds(t, 1, func(t *testing.T, n *Network) {
		n.order(t, message.Faults{Equivocate: true}, 0)
		n.advanceBlocks(t, 0, 2)

		node := n.w.nodes[0]
		vote := &types.Vote{Kind: types.Prevote, Height: node.height() + 1}
		node.send(everyone, node.voteFor(vote, n.w.unknownHash()))
		node.send(everyone, node.voteFor(vote, n.w.unknownHash()))

		if err := n.Advance(0); err == nil || !strings.Contains(err.Error(), "validator-0 equivocates") {
			t.Errorf("the error is %v", err)
		}
	})
}

// With one validator down, each round needs the vote of the forger's peers.
func TestForgedBlocksAreNeverCommitted(t *testing.T) {
	forSeeds(t, 1, func(t *testing.T, n *Network) {
		n.Stop(3)
		n.order(t, message.Faults{Forge: true}, 0)
		n.advanceUntil(t, "it has forged each flaw", func() bool { return n.Misbehavior(0).Forge.Proposals >= 16 })

		n.order(t, message.Faults{}, 0)
		n.advanceBlocks(t, 0, 3)

		if s := n.status(t, 0); len(s.InvalidVotes) > 0 || s.Evidence > 0 {
			t.Errorf("the forger has %d pieces of evidence, and the invalid votes %+v", s.Evidence, s.InvalidVotes)
		}
		if s := n.status(t, 1); len(s.InvalidProposals) != 1 || s.InvalidProposals[0].Name != "validator-0" {
			t.Errorf("a peer has rejected %+v", s.InvalidProposals)
		}
	})
}

func TestOrderedWithholding(t *testing.T) {
	forSeeds(t, 3, func(t *testing.T, n *Network) {
		n.order(t, message.Faults{Withhold: true}, 0)
		n.advanceBlocks(t, 0, 5)

		n.order(t, message.Faults{Withhold: true}, 1)
		before := n.w.reference.height()
		n.advance(t, 15*time.Second)

		if s := n.status(t, 2); s.Height > before+1 || s.Peers != 4 {
			t.Errorf("half of the stake withholds from block %d on: block %d, %d peers", before, s.Height, s.Peers)
		}
		if effect := n.Misbehavior(1).Withhold; effect.Votes == 0 || effect.FirstHeight < before {
			t.Errorf("the effect is %+v", effect)
		}

		n.order(t, message.Faults{}, 1)
		n.advanceBlocks(t, 2, 3)
	})
}

func TestOrderedCensorship(t *testing.T) {
	forSeeds(t, 2, func(t *testing.T, n *Network) {
		censored := func() (blocks uint64) {
			for node := range 4 {
				blocks += n.Misbehavior(node).Censor.Proposals
			}
			return blocks
		}

		n.order(t, message.Faults{Censor: true}, 0, 1, 2, 3)
		n.advanceBlocks(t, 0, 3)
		if censored() != 0 {
			t.Errorf("%d blocks count as censored without any record", censored())
		}

		mint := &types.Record{
			Type: types.Transfer, Time: StartTime.Add(n.Now()), Amount: 1,
			Sender: types.Genesis, Receiver: types.KeyedAccount(n.w.Keys[0]),
		}
		if err := n.Merge(0, mint.Finalize()); err != nil {
			t.Fatal(err)
		}
		n.advanceBlocks(t, 0, 5)
		if s := n.status(t, 0); s.Totals.Records != 0 || s.PoolSize != 1 || censored() < 4 {
			t.Errorf("%d records are committed and %d wait after %d censored blocks", s.Totals.Records, s.PoolSize, censored())
		}

		n.order(t, message.Faults{}, 3)
		n.advanceUntil(t, "the record is committed", func() bool { return n.status(t, 0).Totals.Records == 1 })
	})
}

func TestWipe(t *testing.T) {
	forSeeds(t, 3, func(t *testing.T, n *Network) {
		before := n.status(t, 0)
		n.order(t, message.Faults{Withhold: true}, 0)
		n.Wipe(0)
		if err := n.SetMisbehavior(0, message.Faults{}); !errors.Is(err, errdefs.ErrStopping) {
			t.Errorf("an order to a node that is down: %v", err)
		}

		n.Start(0)
		s := n.status(t, 0)
		if s.Height != 0 || s.Voting || s.StartedAt <= before.StartedAt || n.Misbehavior(0).Withhold != nil {
			t.Errorf("after the wipe the status is %+v, and the order %+v", s, n.Misbehavior(0))
		}

		n.advanceUntil(t, "it votes", func() bool { return n.status(t, 0).Voting })
		n.Stop(1)
		n.advanceBlocks(t, 0, 3)
	})
}

// One validator changes its misbehavior at any moment, among restarts and partitions. No invariant breaks,
// and afterwards it can be part of every quorum.
func TestRandomOrders(t *testing.T) {
	orders := []message.Faults{{}, {Equivocate: true}, {Equivocate: true, Censor: true}, {Withhold: true}}

	forSeeds(t, 10, func(t *testing.T, n *Network) {
		rng := seeded(n.w.Seed, 7)
		partition := func(groups int) {
			var group [5]int
			for a := range group {
				group[a] = rng.IntN(groups)
				for b := range a {
					n.SetLink(a, b, group[a] != group[b], 0)
				}
			}
		}

		for range 40 {
			if node := rng.IntN(12); node < 4 {
				n.Stop(node)
				n.Start(node)
			}
			partition(max(1, rng.IntN(6)-2))
			n.order(t, orders[rng.IntN(len(orders))], 0)
			n.advance(t, Range{0, time.Second}.pick(rng))
		}

		partition(1)
		n.order(t, message.Faults{}, 0)
		n.Stop(3)
		n.advanceBlocks(t, 0, 3)
	})
}

func TestStatusReportsRuleError(t *testing.T) {
	forSeeds(t, 1, func(t *testing.T, n *Network) {
		c := *n.w.engineNodes[0].Config
		c.Builder.When = "1 / (height % 2) > 1"
		n.SetConfig(0, &c)
		n.Stop(0)
		n.Start(0)

		n.advanceUntil(t, "the rule fails", func() bool { return strings.Contains(n.status(t, 0).RuleError, "by zero") })
		n.advanceUntil(t, "the rule evaluates", func() bool { return n.status(t, 0).RuleError == "" })
	})
}
