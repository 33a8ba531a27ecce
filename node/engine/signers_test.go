package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// threeAndTiny has a last validator that no quorum needs and that is hardly ever drawn.
var threeAndTiny = []uint64{1e6, 1e6, 1e6, 100}

func (w *testCluster) expectFullUptime(i int) {
	w.t.Helper()
	if v := w.standing(i); v.Signed != testWindow || v.Slashed > 0 {
		w.t.Errorf("%s has signed %d of %d blocks and lost %d tokens", v.Name, v.Signed, v.Blocks, v.Slashed)
	}
}

func TestSlowValidatorSignsEveryBlock(t *testing.T) {
	for _, delay := range []time.Duration{0, 100 * time.Millisecond, 300 * time.Millisecond} {
		t.Run(delay.String(), func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := prepareStakingCluster(t, threeAndTiny, onDemand)
				w.nodes[3].links.delay = delay
				w.startAll()

				w.commitBlocks(3*testWindow, 0)
				w.expectFullUptime(3)
			})
		})
	}
}

// The rounds of a stopped validator fail. A slow one sends its precommits for nil after the others have decided.
func TestSlowValidatorSignsBlocksOfLaterRounds(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, []uint64{1e6, 1e6, 1e6, 100, 1e6}, onDemand)
		w.genesis.Params.Staking.Downtime.MinSignedPercent = 0
		w.nodes[3].links.delay = 100 * time.Millisecond
		w.startAll()
		w.commitBlocks(2, 0, 1, 2, 3, 4)
		w.stop(4)

		for range 4 {
			w.commitBlocks(2*testWindow, 0)
			w.expectFullUptime(3)
		}
	})
}

// The validator starts late, so it has to catch up with a fast chain over its slow links.
func TestSlowValidatorCatchesUp(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, threeAndTiny, always)
		w.nodes[3].links.delay = 300 * time.Millisecond
		for _, n := range w.nodes {
			n.config.FirstStart = true
			n.config.Consensus.MinBlockInterval = config.Duration(20 * time.Millisecond)
		}

		for i := range 3 {
			w.start(i)
		}
		w.waitBlocks(60)
		w.start(3)

		advanceTime(20 * time.Second)
		w.expectFullUptime(3)
	})
}

// Without the prevotes of others, a validator learns each decision before it can precommit.
func TestPrecommitAfterTheDecision(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, threeAndTiny, onDemand)
		for _, n := range w.nodes {
			n.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
				return to.index == 3 && kind == p2p.KindVote && types.VoteKind(payload[0]) == types.Prevote
			})
		}

		w.commitBlocks(2*testWindow, 0)
		w.expectFullUptime(3)
	})
}

func TestAbsentValidatorHardlyDelaysBlocks(t *testing.T) {
	for name, c := range map[string]struct {
		fault func(*testCluster)
		wait  time.Duration
	}{
		"disconnected": {func(w *testCluster) { w.stop(3) }, 0},
		"silent": {func(w *testCluster) {
			w.nodes[3].links.setDropMessage(func(*testNode, p2p.Kind, []byte) bool { return true })
		}, duties.MaxWait},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newStakingCluster(t, threeAndTiny, always)
				usual := w.waitBlocks(2 * testWindow)

				c.fault(w)
				if took := w.waitBlocks(testWindow); took > usual+c.wait || w.standing(3).Status != staking.Jailed {
					t.Errorf("the blocks took %v, and the validator is %s", took, w.standing(3).Status)
				}
			})
		})
	}
}

// An invalid signature in the signers record would make every block invalid.
func TestForgedPrecommitIsNotCounted(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, threeAndTiny, onDemand)
		w.commitBlocks(3, 0, 1, 2, 3)
		w.stop(3)

		copyVotes := func(s *scriptedPeer, from types.PublicKey, kind p2p.Kind, payload []byte) {
			if v, err := types.DecodeVote(payload); kind == p2p.KindVote && err == nil {
				v.Validator = s.node.key()
				s.send(from, kind, v.Encode())
			}
		}
		w.runScript(3, &scriptedPeer{onMessage: copyVotes})
		w.commitBlocks(testWindow, 0, 1, 2)
		w.waitStatus(3, staking.Jailed)
	})
}

func TestGraceAfterStartAndHalt(t *testing.T) {
	suitetest.Long(t)

	for name, stopped := range map[string][]int{"hibernation": {3, 2, 1, 0}, "halt": {3, 2}} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newStakingCluster(t, fourEqual, onDemand)
				resumeWithoutTheLast := func() {
					for _, i := range stopped {
						w.stop(i)
					}
					advanceTime(time.Second)
					for _, i := range stopped[1:] {
						w.start(i)
					}

					w.commitBlocks(2*testWindow, 0, 1, 2)
					w.expectNoPenalty(0)
				}

				w.commitBlocks(3, 0, 1, 2, 3)
				resumeWithoutTheLast()
				w.start(3)
				w.commitBlocks(2*testWindow, 0, 1, 2, 3)
				w.expectFullUptime(3)

				resumeWithoutTheLast()
				advanceTime(duties.GracePeriod)
				w.commitBlocks(2*testWindow, 0, 1, 2)
				w.waitStatus(3, staking.Jailed)
			})
		})
	}
}

// The builder rule ends at height 20. The term, the unjail record and the change of the set each need blocks.
func TestJailedValidatorUnjailsItself(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, threeAndTiny, "pool.size >= 1 && height <= 20")
		w.genesis.Params.Staking.Downtime.JailBlocks = 20
		w.startAll()

		w.commitBlocks(3, 0, 1, 2, 3)
		w.stop(3)
		w.commitBlocks(testWindow, 0, 1, 2)
		w.waitStatus(3, staking.Jailed)
		w.waitHeight(w.standing(3).JailedUntil-1, 0)
		w.expectIdle()
		if w.standing(3).Status != staking.Jailed || !w.nodes[0].Allowed(w.nodes[3].key()) {
			t.Fatalf("the stopped validator is %s, or may not connect", w.standing(3).Status)
		}

		w.start(3)
		w.waitStatus(3, staking.Active)
		w.expectIdle()

		view := w.nodes[3].chain.View()
		defer view.Close()
		if _, votes := view.Head().Next.Validators.Find(w.nodes[3].key()); !votes {
			t.Error("the validator has not returned to the set")
		}
	})
}
