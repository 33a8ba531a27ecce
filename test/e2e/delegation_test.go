//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// stakingSpec has validators of which any one can fail. Rewards and delegatedTokens are too small to change that,
// or the order of a rollout.
const stakingSpec = `
  validators:
    - {name: alice, stake: 3000000}
    - {name: bob, stake: 2700000}
    - {name: carol, stake: 2300000}
    - {name: dave, stake: 2000000, commissionPercent: 10}
  staking: {downtime: ` + strictDowntime + `}
  builder: {when: "true"}
  consensus: {minBlockInterval: 250ms}
  ledger:
    blockReward: 10
    devAccounts: {count: 1, balance: 1000000}
`

const delegatedTokens = 100_000

// stakingState is what a node reports about the validators and about one delegator.
type stakingState struct {
	message.Staking
	delegator   message.Balance
	delegations []message.Delegation
}

// delegate delegates tokens of dev0 to dave, and returns the state once they are bonded.
func (n *network) delegate(t *testing.T) stakingState {
	t.Helper()

	ctx := withTimeout(t, testTimeout)
	c := n.dial(t, "alice")
	defer c.Close()
	status, err := c.Status(ctx)
	must(t, err)

	key, err := client.DevKey("dev0")
	must(t, err)
	account := client.NewAccount(key, status.NetworkID, 0)
	must(t, c.Merge(ctx, account.Sign(&types.Record{
		Type: types.Delegate, Sender: account.Address(), Validator: n.publicKey(t, "dave"), Amount: delegatedTokens,
	})))

	await.NoErrorWithin(t, testTimeout, "the delegation is bonded", func() error {
		now, err := c.Delegations(ctx, account.Address())
		if err == nil && (len(now.Delegations) != 1 || now.Delegations[0].Tokens == 0) {
			return fmt.Errorf("the delegations are %+v", now)
		}
		return err
	})

	return n.readStaking(t, "alice", account.Address())
}

func (n *network) readStaking(t *testing.T, validator string, delegator types.Account) stakingState {
	t.Helper()

	ctx := withTimeout(t, testTimeout)
	c := n.dial(t, validator)
	defer c.Close()

	staking, err := c.Staking(ctx)
	must(t, err)
	balance, err := c.Balance(ctx, delegator)
	must(t, err)
	delegations, err := c.Delegations(ctx, delegator)
	must(t, err)

	return stakingState{staking, balance, delegations.Delegations}
}

// checkStakingKept checks on all nodes that only rewards have changed the validators and the delegation.
func (n *network) checkStakingKept(t *testing.T, before stakingState) {
	t.Helper()

	for _, node := range n.validators(t) {
		now := n.readStaking(t, node, before.delegator.Account)
		if len(now.Validators) != len(before.Validators) || len(now.delegations) != 1 || now.Totals.Burned > 0 {
			t.Fatalf("%s reports %+v, and before %+v", node, now, before)
		}

		for i, was := range before.Validators {
			if is := now.Validators[i]; !isValidatorKept(was, is) {
				t.Errorf("%s reports the validator %+v, and before %+v", node, is, was)
			}
		}

		was, is := before.delegations[0], now.delegations[0]
		if is.Validator != was.Validator || is.Shares != was.Shares || is.Tokens < was.Tokens || is.Exiting > 0 {
			t.Errorf("%s reports the delegation %+v, and before %+v", node, is, was)
		}
		if now.delegator.Balance != before.delegator.Balance || now.delegator.Nonce != before.delegator.Nonce {
			t.Errorf("%s reports the delegator %+v, and before %+v", node, now.delegator, before.delegator)
		}
	}
}

// isValidatorKept also detects a jail term that has ended, because strictDowntime slashes.
func isValidatorKept(was, is message.StakingValidator) bool {
	hasSameTerms := is.Key == was.Key && is.ConfiguredStake == was.ConfiguredStake &&
		is.CommissionPercent == was.CommissionPercent
	isUnpunished := is.State == message.ValidatorActive && is.Slashed == 0 && is.OwnStake >= was.OwnStake

	return hasSameTerms && isUnpunished && is.EffectiveStake >= was.EffectiveStake
}
