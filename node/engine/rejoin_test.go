package engine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// wipe restarts nodes with empty disks.
func (w *testCluster) wipe(nodes ...int) {
	for _, i := range nodes {
		w.stop(i)
		w.nodes[i].resetDisk()
	}
	for _, i := range nodes {
		w.start(i)
	}
}

// addFullNode adds a node that all others have as a configured peer.
func (w *testCluster) addFullNode() *testNode {
	n := w.addNode()
	for _, other := range w.nodes[:n.index] {
		n.addPeer(other)
		other.addPeer(n)
	}

	return n
}

// expectNoConflict checks all votes that a node has ever signed, also those that no honest peer has received.
func (w *testCluster) expectNoConflict(i int) {
	w.t.Helper()
	signed := &w.nodes[i].signedMessages
	signed.mu.Lock()
	defer signed.mu.Unlock()

	slots := map[string]bool{}
	for raw := range signed.messages {
		if v, err := types.DecodeVote([]byte(raw)); err == nil {
			slot := fmt.Sprintf("%v at height %d, round %d", v.Kind, v.Height, v.Round)
			if slots[slot] {
				w.t.Errorf("node %d has signed a second %s", i, slot)
			}
			slots[slot] = true
		}
	}
}

// The validators vote, but their votes reach no honest peer. Then they lose their disks.
func TestChainWaitsForWipedValidator(t *testing.T) {
	for name, c := range map[string]struct {
		stakes []uint64
		wiped  []int
	}{
		"half of the stake": {[]uint64{1000, 2000, 1000}, []int{1}},
		"exactly a third":   {[]uint64{1000, 1000, 1000}, []int{1}},
		"two quarters":      {fourEqual, []int{1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareStakingCluster(t, c.stakes, onDemand)
				w.genesis.Params.BlockReward = 0
				w.startAll()
				w.commitBlocks(3, 0, 1, 2)

				for _, i := range c.wiped {
					w.nodes[i].setLostKind(p2p.KindVote)
				}
				w.mint(0, openAccount(t, 1), 1)
				advanceTime(time.Second)

				// Without the proposal, they would now vote for nil.
				for _, i := range c.wiped {
					w.stop(i)
				}
				w.setLostKind(p2p.KindProposal)
				w.wipe(c.wiped...)
				w.waitFor("it votes", func() bool { return w.status(1).Voting })

				w.stop(1)
				w.start(1)
				w.setLostKind(0)
				w.waitHeight(5, 0, 1, 2)
				w.expectIdle()

				w.commitBlocks(2, 0, 1, 2)
				w.expectNoPenalty(0)
				for _, i := range c.wiped {
					w.expectNoConflict(i)
				}
			})
		})
	}
}

func TestWipedValidatorReturnsOnAnIdleChain(t *testing.T) {
	for name, stakes := range map[string][]uint64{"dispensable": fourEqual, "a quorum by itself": {100, 5000, 100}} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newStakingCluster(t, stakes, onDemand)
				w.commitBlocks(3, 0, 1, 2)

				w.wipe(1)
				w.waitFor("it votes", func() bool { return w.status(1).Voting })
				w.expectIdle()
				if head := w.nodes[1].Head(); head != 5 {
					t.Errorf("the chain ends with block %d, want 5", head)
				}

				w.stop(2)
				w.commitBlocks(2, 0, 1)
			})
		})
	}
}

// withAndWithoutStaking runs a test on a network of each kind. Their nodes have not started.
func withAndWithoutStaking(t *testing.T, stakes []uint64, test func(*testing.T, *testCluster)) {
	for _, kind := range []string{"staking", "weights"} {
		t.Run(kind, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareStakingCluster(t, stakes, onDemand)
				if kind == "weights" {
					w.genesis.Params.Staking = genesis.Staking{}
				}
				w.genesis.ProtocolVersion = w.genesis.Params.DefaultVersion()

				test(t, w)
			})
		})
	}
}

// The wiped validator is needed for a quorum, but too small to lead the others to another round.
func TestWipeAndCrashDoNotHalt(t *testing.T) {
	for name, crashAfter := range map[string]time.Duration{"before its report": 0, "after it": 200 * time.Millisecond} {
		t.Run(name, func(t *testing.T) {
			withAndWithoutStaking(t, fourEqual, func(t *testing.T, w *testCluster) {
				w.startAll()
				w.commitBlocks(3, 0, 1, 2, 3)

				w.wipe(1)
				advanceTime(crashAfter)
				w.stop(3)

				w.commitBlocks(3, 0, 1, 2)
				w.expectNoConflict(1)
				advanceTime(time.Second)
				if s, err := w.nodes[1].Status(t.Context()); err != nil || s.Warning != "" {
					t.Errorf("the warning is %q: %v", s.Warning, err)
				}
			})
		})
	}
}

func TestWipedValidatorDoesNotRepeatItsVote(t *testing.T) {
	withAndWithoutStaking(t, []uint64{1000, 2000, 1000}, func(_ *testing.T, w *testCluster) {
		w.startAll()
		w.commitBlocks(3, 0, 1, 2)

		w.nodes[1].setLostKind(p2p.KindVote)
		w.mint(0, openAccount(w.t, 1), 1)
		advanceTime(time.Second)

		w.stop(1)
		w.setLostKind(p2p.KindProposal)
		w.wipe(1)
		advanceTime(5 * time.Second)

		w.setLostKind(0)
		w.waitHeight(4, 0, 1, 2)
		w.expectNoConflict(1)
	})
}

// A peer returns the precommit of the wiped validator, but half of the prevotes behind it are gone.
func TestLockWithoutItsPrevotesDoesNotHalt(t *testing.T) {
	withAndWithoutStaking(t, fourEqual, func(t *testing.T, w *testCluster) {
		w.startAll()
		w.commitBlocks(3, 0, 1, 2, 3)

		for _, n := range w.nodes {
			n.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
				if kind != p2p.KindVote {
					return false
				}
				v, err := types.DecodeVote(payload)
				return err == nil && v.Kind == types.Prevote && to.index != 1
			})
		}
		w.mint(0, openAccount(t, 1), 1)
		advanceTime(200 * time.Millisecond) // only node 1 precommits

		w.stop(3)
		w.wipe(1)
		for _, n := range w.nodes {
			n.links.setDropMessage(nil)
		}

		w.waitHeight(4, 0, 1, 2)
		w.expectNoConflict(1)
	})
}

// Skipping rounds starts no height.
func TestIdleChainWithoutStakingStaysIdleAfterAWipe(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, fourEqual, nil)
		w.commitBlocks(3, 0, 1, 2, 3)

		w.wipe(1)
		w.waitFor("it votes", func() bool { return w.status(1).Voting })
		w.expectIdle()

		if s, _ := w.nodes[1].Status(t.Context()); s.Height != 3 || !strings.Contains(s.Warning, "only from round 2") {
			t.Errorf("the height is %d, and the warning %q", s.Height, s.Warning)
		}
	})
}

// Three validators are a quorum that could start a second chain, because the only copy of the first is down.
func TestWipedValidatorsAreNoWitnesses(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, onDemand)
		w.commitBlocks(3, 0, 1, 2, 3)

		w.stop(3)
		w.wipe(0, 1, 2)
		advanceTime(30 * time.Second)

		s, err := w.nodes[1].Status(t.Context())
		if err != nil || s.Voting || !strings.Contains(s.Warning, "v3") {
			t.Fatalf("voting is %v with the warning %q: %v", s.Voting, s.Warning, err)
		}

		w.start(3)
		w.waitHeight(5, 0, 1, 2, 3)
		w.expectNoPenalty(0)
	})
}

func TestFalseReportDoesNotChooseTheRound(t *testing.T) {
	const liar = 3

	for name, stakes := range map[string][]uint64{"leader": {1e6, 2e6, 1e6, 100}, "follower": fourEqual} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newStakingCluster(t, stakes, onDemand)
				w.commitBlocks(3, 0, 1, 2, 3)

				w.stop(liar)
				w.wipe(1)
				kind, payload := EncodeMessage(consensus.RoundStatus{Height: 4, Round: 1 << 29, POLRound: types.NoRound})
				w.nodes[1].Message(w.nodes[liar].key(), kind, payload)

				w.waitHeight(5, 0, 1, 2)
				for height, most := range map[uint64]uint32{4: 15, 5: 5} {
					if meta, err := w.nodes[0].chain.BlockMeta(height); err != nil || meta.Round > most {
						t.Errorf("block %d is of round %d: %v", height, meta.Round, err)
					}
				}
			})
		})
	}
}

// A full node has the votes of the only validator, but not their block.
func TestWipedSoleValidatorSkipsItsRound(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, []uint64{1000}, onDemand)
		w.addFullNode()
		w.startAll()
		w.commitBlocks(3, 0, 1)

		w.nodes[0].links.setDropMessage(func(_ *testNode, kind p2p.Kind, payload []byte) bool {
			return kind != p2p.KindVote || types.VoteKind(payload[0]) != types.Prevote
		})
		w.commitBlocks(1, 0)
		advanceTime(10 * latency)

		w.stop(0)
		w.setLostKind(0)
		w.wipe(0)
		w.waitFor("it votes", func() bool { return w.status(0).Voting })

		w.commitBlocks(3, 0, 1)
		w.expectNoPenalty(0)
		w.expectNoConflict(0)
	})
}

// The validators report to each other that the network is new, while the blocks of a full node are on their way.
func TestWipedValidatorsWaitForTheChainOfAFullNode(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, fourEqual, onDemand)
		fullNode := w.addFullNode()
		for _, n := range w.nodes {
			n.config.Consensus.ProposeTimeout = config.Duration(time.Second) // ten outlast a retry of block sync
		}

		w.startAll()
		w.commitBlocks(5, 0, 1, 2, 3, 4)

		fullNode.setLostKind(p2p.KindBlocksResponse)
		w.wipe(0, 1, 2, 3)
		advanceTime(time.Second)
		if s := w.status(0); s.Voting {
			t.Fatalf("the validator votes at height %d", s.Height+1)
		}

		fullNode.setLostKind(0)
		w.waitHeight(7, 0, 1, 2, 3, 4)
		w.commitBlocks(2, 0, 1, 2, 3, 4)
		w.expectNoPenalty(0)
	})
}
