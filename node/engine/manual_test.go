package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const manual = "manual"

// mineExactly makes blocks as posnet mine does, and checks that no others follow. The absent nodes are stopped.
func (w *testCluster) mineExactly(blocks uint64, absent ...int) {
	w.t.Helper()

	order := message.Mining{Height: w.nodes[0].Head() + blocks}
	isAbsent := map[int]bool{}
	for _, i := range absent {
		order.Absent = append(order.Absent, w.nodes[i].key())
		isAbsent[i] = true
	}

	for _, order.Duration = range []time.Duration{0, time.Minute} {
		for i, n := range w.nodes {
			if !isAbsent[i] {
				n.engine.Mine(order)
			}
		}
		advanceTime(time.Millisecond)
	}

	w.waitHeight(order.Height, 0)
	w.expectRestAt(order.Height)
}

func (w *testCluster) expectRestAt(height uint64) {
	w.t.Helper()

	w.expectIdle()
	if head := w.nodes[0].Head(); head != height {
		w.t.Fatalf("the chain rests at height %d, want %d", head, height)
	}
}

func (w *testCluster) expectBalance(account types.Account, isExpected func(uint64) bool) {
	w.t.Helper()

	if b, err := w.nodes[0].Balance(w.t.Context(), account); err != nil || !isExpected(b.Balance) {
		w.t.Fatalf("after block %d, the balance is %d (error: %v)", b.Head, b.Balance, err)
	}
}

func TestManualChainHoldsDepositsAndUnbondings(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, manual)
		sender, validator := testchain.Account("delegator"), w.nodes[1].key()

		w.send("delegator", &types.Record{Type: types.Delegate, Sender: sender, Validator: validator, Amount: 500})
		w.expectRestAt(0)
		w.mineExactly(1)
		if v := w.standing(1); v.Pending != 500 {
			t.Fatalf("after one block, the deposit is not pending: %+v", v)
		}

		w.stop(1)
		w.start(1)
		w.expectRestAt(1)
		w.mineExactly(8)

		w.send("delegator", &types.Record{
			Type: types.Undelegate, Sender: sender, Validator: validator, All: true, Nonce: 1,
		})
		w.expectRestAt(9)
		w.mineExactly(20)
		w.expectBalance(sender, func(tokens uint64) bool { return tokens == 0 })
		w.mineExactly(20)
		w.expectBalance(sender, func(tokens uint64) bool { return tokens >= 499 })
	})
}

func TestManualChainHoldsPenalties(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, manual)

		// The jail term ends, and the node asks to return.
		w.stop(3)
		w.mineExactly(3*testWindow, 3)
		w.start(3)
		w.expectRestAt(3 * testWindow)
		if v := w.standing(3); v.Status != staking.Jailed || !w.nodes[0].engine.pool.HasValidatorRecords() {
			t.Fatalf("no unjail record waits for %+v", v)
		}
		w.mineExactly(1)
		w.waitStatus(3, staking.Active)

		head := w.nodes[0].Head()
		w.equivocate(0, 2, head)
		w.expectRestAt(head)
		w.mineExactly(4) // the proposer needs the evidence
		w.waitStatus(2, staking.Banned)
	})
}

// A rollout waits for its records, and a wiped validator cannot vote without a new block.
func TestManualChainServesEditsAndLostDisks(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newStakingCluster(t, fourEqual, manual)
		w.sendStake(0, 1, 1200)
		w.expectRestAt(1)

		w.wipe(2)
		w.waitFor("the wiped validator votes", func() bool { return w.status(2).Voting })
		w.expectIdle()
		if !w.pools(0).NeedsBlocks() {
			t.Errorf("the chain has run to the end of the epoch, at height %d", w.nodes[0].Head())
		}
	})
}

func TestManualChainHoldsNewValidators(t *testing.T) {
	suitetest.FullOnly(t, "three more networks")

	for _, version := range []uint32{1, 2, 3} {
		t.Run(fmt.Sprint("version ", version), func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newFoundedCluster(t, version, manual)
				w.addNewcomers()
				w.expectIdle()
				w.mineExactly(3)
				if v, _ := w.validator(0, w.nodes[1].key()); v.DrawFrom <= w.nodes[0].Head()+1 {
					t.Fatalf("the chain has run to the first draw, at height %d", w.nodes[0].Head())
				}

				w.mineExactly(20)
				w.stop(3)
				w.mineExactly(2, 3)
			})
		})
	}
}

// During a rollout, only some validators have the rule. The others still get their blocks, from the drawn validator.
func TestManualValidatorsFollowOtherRules(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareStakingCluster(t, fourEqual, manual)
		w.nodes[0].config.Builder.When = onDemand
		w.startAll()

		sender := testchain.Account("delegator")
		w.send("delegator", &types.Record{Type: types.Delegate, Sender: sender, Validator: w.nodes[1].key(), Amount: 500})
		w.waitFor("the deposit is bonded", func() bool { return w.standing(1).Delegated >= 499 })
		w.expectIdle()

		var rewards uint64
		for _, v := range w.pools(0).Validators() {
			rewards += v.Rewards
		}
		if head := w.nodes[0].Head(); rewards != head {
			t.Errorf("%d of %d blocks paid a reward", rewards, head)
		}
	})
}
