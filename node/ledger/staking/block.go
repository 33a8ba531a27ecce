package staking

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// Block executes the next block on a copy of a state. Its height is that of the parent until Finish.
type Block struct {
	*State
	credit func(account types.PublicKey, tokens uint64)
	events []Event

	isDryRun bool // no block has these changes, so they have no events
}

// Begin starts the next block. It calls credit for the tokens that it pays to an account.
func (s *State) Begin(credit func(account types.PublicKey, tokens uint64)) *Block {
	next := *s
	next.validators = slices.Clone(s.validators)
	next.delegations = s.delegations.copy()
	next.batches = s.batches.copy()
	next.deposits = s.deposits.copy()
	next.exits = s.exits.copy()

	return &Block{State: &next, credit: credit}
}

// Reward pays the commission to the winner's account, and the rest into its pool. It returns the tokens
// that the caller must mint: none unless the winner is active.
func (b *Block) Reward(winner types.PublicKey, reward uint64) (minted uint64) {
	v := b.find(winner)
	if v == nil || v.status() != Active || reward == 0 {
		return 0
	}

	// Without the carry, the commission on a reward of 1 would always be 0.
	hundredths := reward*v.CommissionPercent + v.Carry
	commission := hundredths / 100
	v.Carry = hundredths % 100

	b.credit(winner, commission)
	v.Pool.Tokens += reward - commission
	v.Rewards += reward

	b.emit(v, Event{Kind: EventReward, Amount: reward})
	return reward
}

// Finish does the scheduled work, and returns the state after the block. The block must not change afterwards.
func (b *Block) Finish() *State {
	if !b.Confirms() && b.height+1 == b.EpochEnd() {
		b.endEpoch()
	}
	b.height++

	b.payDue()
	b.updateMembers()
	return b.State
}

// endEpoch closes the batches of the open epoch, and updates the weights that the validators want.
func (b *Block) endEpoch() {
	for i := range b.validators {
		v := &b.validators[i]
		at := batchKey{v.key, b.EpochEnd()}

		if sum := b.batches.get(at); !sum.isEmpty() {
			sum.close(v)
			if b.Confirms() {
				sum.endedAt = b.height + 1
			}
			b.putBatch(at, sum)
		}

		v.updateWeight()
	}
}

// close moves the exits out of the pool and the deposits into it, and notes the rates.
func (b *batch) close(v *validator) {
	b.ExitRate = v.Pool
	v.Unbonding += v.Pool.withdraw(b.Exits)

	// The validator may have been punished or removed since the deposits were made.
	b.DepositRate = v.Pool
	b.Refused = v.BannedAt != 0 || v.ReturnAt != 0 || !v.Pool.accepts(b.Deposits)
	if !b.Refused {
		v.Pool.deposit(b.Deposits)
		v.Pending -= b.Deposits
	}
}

// updateMembers releases a kept validator as soon as another one is active, and notes who stops voting.
func (b *Block) updateMembers() {
	anyActive := slices.ContainsFunc(b.validators, func(v validator) bool { return v.status() == Active })

	for i := range b.validators {
		v := &b.validators[i]
		v.Kept = v.Kept && !anyActive

		if b.votes(v) {
			v.VotesUntil = 0
		} else if v.VotesUntil == 0 && v.VotesFrom != 0 {
			v.VotesUntil = b.height + quorum.WeightDelay
		}
	}
}

// Voters returns the validator set of Height()+2, sorted by key. It is never empty.
func (s *State) Voters() []types.Validator { return s.list(s.votes) }

// Members returns the validators that are not removed, sorted by key. Those outside the set have no stake.
func (s *State) Members() []types.Validator {
	return s.list(func(v *validator) bool { return v.status() != Removed })
}

func (s *State) list(include func(*validator) bool) []types.Validator {
	list := make([]types.Validator, 0, len(s.validators))
	for i := range s.validators {
		if v := &s.validators[i]; include(v) {
			list = append(list, types.Validator{
				Name: v.name, Key: v.key, VRFKey: v.VRFKey, Stake: s.weight(v), EligibleFrom: v.EligibleFrom,
			})
		}
	}

	return list
}

// NeedsBlocks reports whether a deposit, a payout, the end of a jail term or a confirmation waits for a later height.
func (s *State) NeedsBlocks() bool {
	for i := range s.validators {
		v := &s.validators[i]
		if v.status() == Jailed && v.JailedUntil > s.height+1 || v.status() == Removed && !s.isGone(v) {
			return true
		}
	}

	return !s.deposits.isEmpty() || !s.exits.isEmpty() || s.needsConfirmation()
}
