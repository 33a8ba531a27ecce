package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// stallTime is longer than the propose timeout, and than an order that is not renewed.
const stallTime = 20 * time.Second

// orderLockstep gives all nodes an order, and renews it for all but the slow one.
func (w *testCluster) orderLockstep(order message.Mining, slow int) {
	order.Lockstep = true
	for _, n := range w.nodes {
		n.engine.Mine(order)
	}
	advanceTime(time.Millisecond)

	order.Duration = time.Hour
	for _, i := range othersThan(slow) {
		w.nodes[i].engine.Mine(order)
	}
}

func othersThan(node int) []int {
	return slices.DeleteFunc([]int{0, 1, 2, 3}, func(i int) bool { return i == node })
}

func newManualCluster(t *testing.T) *testCluster {
	return newTestCluster(t, fourEqual, func(_ *genesis.Genesis, configs []*config.Config) {
		for _, c := range configs {
			c.Builder.When = manual
		}
	})
}

// lostTurns counts the blocks that the first-drawn validator has not proposed.
func (w *testCluster) lostTurns(node int) (count int) {
	for height := range w.nodes[node].Head() {
		block, _, err := w.nodes[node].chain.Block(height + 1)
		if err != nil {
			w.t.Fatal(err)
		}
		if block.Header.Round > 0 {
			count++
		}
	}
	return count
}

func TestStalledValidatorKeepsItsTurnInLockstep(t *testing.T) {
	const blocks = 16

	for slow := range fourEqual {
		runSynctest(t, func(t *testing.T) {
			w := newManualCluster(t)

			w.setPartitioned([]int{slow}, othersThan(slow), true)
			w.orderLockstep(message.Mining{Height: blocks}, slow)
			advanceTime(stallTime)
			w.setPartitioned([]int{slow}, othersThan(slow), false)

			w.waitHeight(blocks, 0, 1, 2, 3)
			if lost := w.lostTurns(0); lost > 0 {
				t.Errorf("with a stall of node %d, %d turns are lost", slow, lost)
			}
		})
	}
}

func TestLockstepGoesOnWithoutAValidator(t *testing.T) {
	for _, isAbsent := range []bool{true, false} {
		runSynctest(t, func(t *testing.T) {
			w := newManualCluster(t)
			first := w.nodeByKey(w.nodes[0].chain.Next().Draw.Winner(0))

			order := message.Mining{Height: 1}
			want := consensus.LockstepTimeout
			if isAbsent {
				order.Absent = []types.PublicKey{first.key()}
				want = 0
			}

			others := othersThan(first.index)
			w.setPartitioned([]int{first.index}, others, true)
			w.orderLockstep(order, first.index)

			advanceTime(want)
			if head := w.nodes[others[0]].Head(); head > 0 && !isAbsent {
				t.Error("the others have not waited")
			}
			advanceTime(time.Second)
			if head := w.nodes[others[0]].Head(); head != 1 {
				t.Errorf("after %v, the chain is at height %d", want+time.Second, head)
			}
		})
	}
}

// With its deposit, the slow validator has a third of the stake. So the others cannot end the epoch without its precommit.
func TestLatePrecommitDelaysNoEpochInLockstep(t *testing.T) {
	suitetest.Long(t)

	for slow := range fourEqual {
		runSynctest(t, func(t *testing.T) {
			w := prepareStakingCluster(t, fourEqual, manual)
			w.genesis.ProtocolVersion = 3
			w.genesis.Params.BlockReward = 0
			w.startAll()

			sender := testchain.Account("delegator")
			w.send("delegator", &types.Record{Type: types.Delegate, Sender: sender, Validator: w.nodes[slow].key(), Amount: 500})
			w.expectRestAt(0)

			epochEnd := w.genesis.Params.Staking.EpochBlocks + 1 // the signers of its last block confirm it
			w.nodes[slow].setLostKind(p2p.KindVote)
			w.orderLockstep(message.Mining{Height: epochEnd}, slow)
			advanceTime(stallTime)

			// A validator repeats its precommit on a new connection.
			w.nodes[slow].setLostKind(0)
			w.setPartitioned([]int{slow}, othersThan(slow), true)
			w.setPartitioned([]int{slow}, othersThan(slow), false)

			w.waitHeight(epochEnd, 0)
			if v := w.standing(slow); v.Pending > 0 || w.lostTurns(0) > 0 {
				t.Errorf("after the epoch, %d turns are lost, and node %d is %+v", w.lostTurns(0), slow, v)
			}
		})
	}
}
