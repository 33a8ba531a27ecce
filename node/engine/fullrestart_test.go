package engine

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func forStakingVersions(t *testing.T, test func(t *testing.T, version uint32)) {
	for _, version := range []uint32{2, 3} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) { test(t, version) })
	}
}

// To the nodes, a revert is a restart of all of them.
func TestFullRestartChangesNoEpoch(t *testing.T) {
	suitetest.Long(t)

	const epoch, blocks, noRestart = 4, 6, 0

	// The last validator is too slow for the first quorum, but the weights after the delegation have no quorum without it.
	history := func(t *testing.T, version uint32, restartAt uint64) (states string) {
		runSynctest(t, func(t *testing.T) {
			w := prepareStakingCluster(t, []uint64{300, 300, 300, 300}, manual)
			w.genesis.ProtocolVersion = version
			w.genesis.Params.BlockReward = 0 // the winners differ between networks
			w.nodes[3].links.delay = 50 * time.Millisecond
			w.startAll()
			w.send("delegator", &types.Record{
				Type: types.Delegate, Sender: testchain.Account("delegator"), Validator: w.nodes[3].key(), Amount: 300,
			})
			advanceTime(time.Second) // all pools get the record

			for height := uint64(1); height <= blocks; height++ {
				w.mineExactly(1)
				v := w.standing(3)
				states += fmt.Sprintf("%d: pending %d, delegated %d, weight %d, signed %d of %d\n",
					height, v.Pending, v.Delegated, v.Weight, v.Signed, v.Blocks)

				if height == restartAt {
					w.stopEach()
					w.startAll()
				}
			}
			if v := w.standing(3); v.Pending > 0 || v.Delegated == 0 {
				t.Errorf("the delegation is not bonded:\n%s", states)
			}
		})
		return states
	}

	forStakingVersions(t, func(t *testing.T, version uint32) {
		want := history(t, version, noRestart)
		for height := uint64(1); height <= epoch; height++ {
			if got := history(t, version, height); got != want {
				t.Errorf("with a restart at height %d:\n%swithout:\n%s", height, got, want)
			}
		}
	})
}

// The first block after a restart waits for the precommit of the last validator only as long as that costs no turn.
func TestAbsentValidatorHardlyDelaysBlockAfterFullRestart(t *testing.T) {
	const messageDelays = 20 * latency

	for name, isStopped := range map[string]bool{"stopped": true, "silent": false} {
		t.Run(name, func(t *testing.T) {
			forStakingVersions(t, func(t *testing.T, version uint32) {
				runSynctest(t, func(t *testing.T) {
					w := prepareStakingCluster(t, threeAndTiny, manual)
					w.genesis.ProtocolVersion = version
					w.nodes[3].links.delay = 50 * time.Millisecond // no stored certificate has its precommit
					w.startAll()
					w.mineExactly(2)

					w.stopEach()
					w.nodes[3].setLostKind(p2p.KindVote)
					for i := range 3 {
						w.start(i)
					}

					limit := messageDelays
					if !isStopped {
						w.start(3)
						limit += time.Duration(w.nodes[0].config.Consensus.ProposeTimeout) / 2
					}

					for _, n := range w.nodes[:3] {
						n.engine.Mine(message.Mining{Height: 3, Duration: time.Minute})
					}
					if took := w.waitBlocks(1); took > limit {
						t.Errorf("the block took %v, want at most %v", took, limit)
					}
				})
			})
		})
	}
}

func (w *testCluster) stopEach() {
	for i := range w.nodes {
		w.stop(i)
	}
}

// The late validator is in the stored certificate, and the first new block comes long after the start.
func TestLateValidatorIsNotJailedAfterFullRestart(t *testing.T) {
	suitetest.Long(t)

	for name, behind := range map[string][]int{"equal heights": nil, "one is behind": {1}, "two are behind": {1, 2}} {
		t.Run(name, func(t *testing.T) {
			forStakingVersions(t, func(t *testing.T, version uint32) {
				runSynctest(t, func(t *testing.T) { testLateValidator(t, version, behind) })
			})
		})
	}
}

// testLateValidator restarts a network in which some nodes lack the head. They fetch it at once, but it is no new block.
func testLateValidator(t *testing.T, version uint32, behind []int) {
	const beforeFirstBlock, late = 30 * time.Second, 40 * time.Second

	w := prepareStakingCluster(t, fourEqual, onDemand)
	w.genesis.ProtocolVersion = version
	w.nodes[2].links.delay = 50 * time.Millisecond
	w.startAll()
	w.commitBlocks(3, 0, 1, 2, 3)
	w.expectIdle()

	for _, n := range w.nodes {
		n.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
			isPrecommit := kind == p2p.KindVote && types.VoteKind(payload[0]) == types.Precommit
			return slices.Contains(behind, to.index) && (isPrecommit || kind == p2p.KindBlocksResponse)
		})
	}
	w.commitBlocks(1, 0, slices.DeleteFunc([]int{1, 2, 3}, func(i int) bool { return slices.Contains(behind, i) })...)
	w.stopEach()
	w.setLostKind(0)

	head := w.nodes[0].Head()
	_, stored, err := w.nodes[0].chain.Block(head)
	if err != nil || !duties.Lists(stored, w.nodes[3].key()) {
		t.Fatalf("the certificate %+v lacks the late validator: %v", stored, err)
	}
	if slices.ContainsFunc(behind, func(i int) bool { return w.nodes[i].Head() == head }) {
		t.Fatal("a node that should be behind has the head")
	}

	for i := range 3 {
		w.start(i)
	}
	advanceTime(beforeFirstBlock)
	w.expectRestAt(head)

	start := time.Now()
	w.commitBlocks(1, 0, 1, 2)
	advanceTime(late - time.Since(start))
	w.commitBlocks(2*testWindow, 0, 1, 2)
	w.expectNoPenalty(0)

	w.start(3)
	w.commitBlocks(2*testWindow, 0, 1, 2, 3)
	w.expectNoPenalty(0)
	w.expectFullUptime(3)
}
