package engine

import (
	"math"
	"testing"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// A validator without a candidate passes only after another has announced one. Blocks do not replace that message.
func TestDroppedMessagesAreRequested(t *testing.T) {
	const length = 100 * time.Millisecond

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{2, 2, 2, 1}, func(_ *genesis.Genesis, configs []*config.Config) {
			configs[3].Builder.When = never
		})

		for range 4 {
			w.nodes[3].enqueueCall(func() { time.Sleep(length) })
			for end := time.Now().Add(length); time.Now().Before(end); {
				start := time.Now()
				w.commitBlocks(1, 0)
				if took := time.Since(start); took > length+maxExtraWait {
					t.Errorf("block %d took %v", w.nodes[0].Head(), took)
				}
			}
			advanceTime(time.Second)
		}
	})
}

// lieEffect is what a peer achieves at a node by claiming heights that do not exist.
type lieEffect struct {
	liarHeight    uint64
	blockRequests int
	roundStatuses int
	unready       int // samples in which the node is not ready or does not vote
	took          time.Duration
}

// measureLie lets the last validator send many claims to the first before each of several blocks.
func measureLie(t *testing.T, claim func(w *testCluster, height uint64) any) (effect lieEffect) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1000, 1000, 1000, 1}, nil)
		victim, liar := w.nodes[0], &scriptedPeer{}
		w.stop(3)
		w.runScript(3, liar)

		start := time.Now()
		for block := range uint64(8) {
			for i := range uint64(50) {
				kind, payload := EncodeMessage(claim(w, 1000*(block+1)+i))
				liar.send(victim.key(), kind, payload)
			}
			w.commitBlocks(1, 1, 0, 2)

			if height := victim.peers.Get(w.nodes[1].key()).Height; height > victim.Head() {
				t.Errorf("an honest peer is assumed to have block %d", height)
			}
			advanceTime(time.Second)
			if s := w.status(0); !s.Ready || !s.Voting {
				effect.unready++
			}
		}

		effect.took = time.Since(start).Truncate(100 * time.Millisecond) // the order of goroutines can add a few hops
		effect.liarHeight = victim.peers.Get(liar.node.key()).Height
		effect.blockRequests = victim.links.count(p2p.KindBlocksRequest)
		effect.roundStatuses = victim.links.count(p2p.KindRoundStatus)
	})
	return effect
}

// A vote far ahead cannot be verified. It achieves no more than a round status, which needs no signature.
func TestForgedHeightGainsNothing(t *testing.T) {
	vote := func(signer *testNode, height uint64) any {
		return &types.Vote{Kind: types.Prevote, Height: height, Validator: signer.key()}
	}

	byStatus := measureLie(t, func(_ *testCluster, height uint64) any {
		return consensus.RoundStatus{Height: height, POLRound: types.NoRound}
	})
	byVote := measureLie(t, func(w *testCluster, height uint64) any { return vote(w.nodes[3], height) })
	if byVote != byStatus || byStatus.unready > 0 {
		t.Errorf("forged votes achieve %+v, and round statuses %+v", byVote, byStatus)
	}

	for name, claim := range map[string]func(*testCluster, uint64) any{
		"another validator": func(w *testCluster, height uint64) any { return vote(w.nodes[1], height) },
		"an invalid height": func(w *testCluster, _ uint64) any { return vote(w.nodes[3], math.MaxUint64) },
	} {
		if got := measureLie(t, claim); got.liarHeight > 0 || got.blockRequests > 0 || got.unready > 0 {
			t.Errorf("votes of %s achieve %+v", name, got)
		}
	}
}
