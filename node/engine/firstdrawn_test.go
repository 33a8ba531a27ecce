package engine

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/engine/duties"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// Only blocks of the first-drawn validator pay a reward and count absences. A validator that could take that turn
// from the others would earn all rewards, and jail them by omitting their signatures.

func (w *testCluster) expectOnlyFirstDrawnWinners() {
	w.t.Helper()
	for height := uint64(1); height <= w.nodes[0].Head(); height++ {
		if meta, err := w.nodes[0].chain.BlockMeta(height); err != nil || meta.Round > 0 {
			w.t.Fatalf("block %d is of round %d: %v", height, meta.Round, err)
		}
	}
}

// firstDrawn returns the index of the node that proposes first at the height above the head of the first node.
func (w *testCluster) firstDrawn() int {
	view := w.nodes[0].chain.View()
	defer view.Close()

	// The node's own draw belongs to its main loop.
	next := view.Head().Next
	draw, err := lottery.NewDraw(next.Seed, next.Height, slices.Clone(next.Draw.Participants()))
	if err != nil {
		w.t.Fatal(err)
	}

	return w.nodeByKey(draw.Participants()[draw.WinnerIndex(0)].Host).index
}

func TestEagerRuleTakesNoTurnOfOthers(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, fourEqual, onDemand)
		w.nodes[3].config.Builder.When = always
		w.startAll()

		w.waitBlocks(20)
		w.expectOnlyFirstDrawnWinners()
	})
}

func TestEagerRuleForcesBlocksOnlyAtThePace(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, threeAndTiny, never)
		w.nodes[3].config.Builder.When = always
		w.startAll()

		if took := w.waitBlocks(11); took < 10*duties.Pace {
			t.Errorf("11 blocks took %v", took)
		}
		w.expectOnlyFirstDrawnWinners()
	})
}

// The proposer waits for a precommit that all others have.
func TestWithheldPrecommitTakesNoTurn(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, threeAndTiny, onDemand)
		w.commitBlocks(2, 0, 1, 2, 3)

		for victim := range 3 {
			w.nodes[3].links.setDropMessage(func(to *testNode, kind p2p.Kind, _ []byte) bool {
				return to.index == victim && kind == p2p.KindVote
			})
			w.commitBlocks(testWindow, 0, 1, 2)
		}
		w.expectOnlyFirstDrawnWinners()
	})
}

// A faulty validator starts the propose timeouts of all nodes of an idle chain, but not the height of the proposer.
func TestSelectiveAnnouncementTakesNoTurn(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, threeAndTiny, onDemand)
		faulty := w.nodes[3]

		for height := uint64(1); height <= 3; height++ {
			advanceTime(2 * duties.MaxWait)
			m := &types.Candidate{Height: height, Validator: faulty.key()}
			m.Signature = faulty.keys.Sign.Sign(m.SignBytes(w.genesis.Network()))

			victim := w.firstDrawn()
			for _, n := range w.nodes {
				if n.index != victim {
					n.Message(faulty.key(), p2p.KindCandidate, m.Encode())
				}
			}
			w.waitHeight(height, 0, 1, 2, 3)
		}

		w.expectOnlyFirstDrawnWinners()
		w.expectIdle()
	})
}
