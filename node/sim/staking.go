package sim

import (
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// Invariants of networks with staking.

// pools returns the staking state after the newest block, or nil without staking.
func (w *Simulation) pools() *staking.State {
	if w.reference == nil {
		return nil
	}

	return w.reference.chain.State().Staking()
}

// applyStaking checks a block that the reference has executed, given the tokens that were minted before it.
// Payouts are left to the ledger, so the balance of an account with a stake may only grow beyond its records.
func (r *reference) applyStaking(w *Simulation, block *types.Block, minted uint64) {
	state := r.chain.State()
	mintable := r.genesis.Params.BlockReward

	for _, record := range block.Records {
		switch {
		case record.IsMint():
			minted += record.Amount
		case record.Type == types.StakeChange:
			mintable += record.Stake
		case record.Type == types.Delegate:
			r.balances[record.Sender] -= record.Amount
			r.stakers[record.Sender] = true
			w.counts.Delegations++
		case record.Type == types.Unjail:
			r.balances[types.KeyedAccount(record.Validator)] += 0 // its nonce creates the account
			w.counts.Unjailed++
		case record.Type == types.Equivocation:
			w.checker.checkBan(record.DoubleSign)
		}
	}
	if state.Minted() < minted || state.Minted() > minted+mintable {
		w.failRule(mintingRule, "%d tokens exist after block %d, but its mints, stake changes and reward allow %d to %d",
			state.Minted(), r.height(), minted, minted+mintable)
	}

	for _, v := range state.Staking().Validators() {
		r.stakers[types.KeyedAccount(v.Key)] = true
	}
	for account := range r.stakers {
		// The expected balance is negative if the block has spent a refund.
		if balance := state.Account(account).Balance; int64(balance) > int64(r.balances[account]) {
			r.balances[account] = balance
			w.counts.Payouts++
		}
	}

	if err := state.CheckSupply(); err != nil {
		w.fail("CheckSupply in node/ledger/staking.go rejects the state after block %d: %v", r.height(), err)
	}
}

// checkBan checks that evidence in a block is against an adversary, or contains a message that a test has ordered.
func (c *checker) checkBan(s *types.DoubleSign) {
	c.w.counts.Banned++
	c.accused[s.Validator] = true

	isOrdered := c.orderedSignatures[s.First.Signature] || c.orderedSignatures[s.Second.Signature]
	if node := c.w.nodesOf(s.Validator)[0]; !c.w.byzantine(node) && !isOrdered {
		c.w.failRule(banRule, "the honest %s is slashed for its %s at height %d, although it has not equivocated",
			c.w.nodes[node].name, s.Kind, s.Height)
	}
}
