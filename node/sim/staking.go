package sim

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/protocol/staking"
	"github.com/posnet/posnet/node/internal/equivocation"
	"github.com/posnet/posnet/node/types"
)

// Clients and invariants of networks with staking.

// evidenceDelay is the number of blocks that evidence may need to reach a proposer after the last fault.
const evidenceDelay = 10

// pools returns the staking state after the newest block, or nil without staking.
func (w *Simulation) pools() *staking.State {
	if w.reference == nil {
		return nil
	}

	return w.reference.chain.State().Staking()
}

// delegation returns a record that delegates to any node or undelegates. Some are invalid.
func (c *client) delegation(p *engineProcess, amount uint64) *types.Record {
	rng := c.w.rng
	r := &types.Record{
		Type: types.Delegate, Time: p.now(), Sender: c.account,
		Validator: c.w.Keys[rng.IntN(len(c.w.Keys))], Amount: amount,
	}

	if held := c.w.pools().Delegations(c.key.Public()); len(held) > 0 && rng.IntN(2) == 0 {
		r.Type = types.Undelegate
		r.Validator = held[rng.IntN(len(held))].Validator

		if r.All = rng.IntN(2) == 0; r.All {
			r.Amount = 0
		}
	}

	return c.sign(p, r)
}

// configuredStake returns the stake that the authority has given a validator.
func (w *Simulation) configuredStake(key types.PublicKey) uint64 {
	if pools := w.pools(); pools != nil {
		v, _ := pools.Validator(key)
		return v.Configured
	}

	v, _ := w.reference.validators[w.reference.height()+2].ByKey(key)
	return v.Stake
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

// settle continues a run until checkSettled passes, for at most Scenario.MaxStall.
func (w *Simulation) settle() {
	for deadline := w.now + w.MaxStall; w.failure == nil && !w.isOutgrown(); {
		expired := map[types.PublicKey]bool{}
		err := w.checkSettled(expired)
		if err == nil {
			w.counts.Expired = len(expired)
			return
		}
		if w.now > deadline {
			w.failRule(penaltyRule, "%v%s", err, w.nodeStates())
		}

		_ = (&Network{w}).Advance(time.Second) // the error is w.failure
	}
}

// checkSettled returns an error until all honest validators vote again, and each equivocation that an honest node
// has observed is punished. It adds the validators that have escaped to expired.
func (w *Simulation) checkSettled(expired map[types.PublicKey]bool) error {
	pools := w.pools()
	if pools == nil {
		return nil
	}

	for _, n := range w.nodes {
		p, ok := n.process.(*engineProcess)
		if !ok || n.adversary != nil || n.outside {
			continue
		}

		v, isValidator := pools.Validator(n.key)
		if v.Status == staking.Jailed && v.Own+v.Delegated > 0 { // a pool that is slashed to zero cannot return
			return fmt.Errorf("%s is still jailed", n.name)
		}
		if s, _ := p.engine.Backend().Status(context.Background()); isValidator && !s.Voting {
			return fmt.Errorf("%s does not vote: %s", n.name, s.Warning)
		}
		if err := p.checkPunished(expired); err != nil {
			return err
		}
	}

	return nil
}

// checkPunished checks the evidence of a node, except for what has expired while faults could cut the node off.
func (p *engineProcess) checkPunished(expired map[types.PublicKey]bool) error {
	votes, err := p.engine.Backend().Evidence(context.Background(), equivocation.MaxStored)
	if err != nil {
		return err
	}

	var observed []equivocation.Slot
	for _, e := range votes {
		observed = append(observed, equivocation.Slot{Validator: e.Validator, Height: e.First.Height})
	}
	for _, e := range p.engine.Backend().ProposalEvidence(equivocation.MaxStored) {
		observed = append(observed, equivocation.Slot{Validator: e.Validator, Height: e.Height})
	}

	for _, offense := range observed {
		// The state does not show a validator that was removed and has paid out everything.
		v, isShown := p.w.pools().Validator(offense.Validator)
		if v.BannedAt != 0 && v.Slashed > 0 || !isShown && p.w.checker.accused[offense.Validator] {
			continue
		}

		if offense.Height+p.w.Engines.staking.UnbondingBlocks >= p.w.healHeight+evidenceDelay {
			return fmt.Errorf("%s has seen %s equivocate at height %d, which is not slashed",
				p.name, v.Name, offense.Height)
		}
		expired[offense.Validator] = true
	}

	return nil
}
