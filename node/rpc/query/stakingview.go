package query

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// This file presents the staking state in the messages of the client API.

// Pools returns all validators with their pools. effective are the validators of the height after the state.
func Pools(state *staking.State, effective *types.ValidatorSet) message.Staking {
	out := message.Staking{
		Head:    state.Height(),
		Awaited: awaitedNames(state),
		Totals:  message.StakingTotals(state.Totals()),
	}
	out.EpochEnd, out.EpochDelay = epochEnd(state, state.Height())

	for _, v := range state.Validators() {
		row := stakingValidator(v)
		row.Unconfirmed = state.Confirms() && v.Weight != v.WantedWeight ||
			out.EpochDelay > 0 && isBondChanging(state, v.Key)
		if member, ok := effective.ByKey(v.Key); ok {
			row.EffectiveStake = member.Stake
		}
		out.Validators = append(out.Validators, row)
	}
	slices.SortStableFunc(out.Validators, func(a, b message.StakingValidator) int { return cmp.Compare(a.Name, b.Name) })

	return out
}

// epochEnd returns the first height after head that can end the open epoch, and the number of blocks that could
// have. In protocol version 3, the signers record of the next block ends an epoch.
func epochEnd(state *staking.State, head uint64) (end, delay uint64) {
	last := state.EpochEnd()
	if !state.Confirms() {
		return last, 0
	}

	return max(last, head) + 1, head - min(last, head)
}

// awaitedNames returns the sorted names of the validators for whose signatures changes wait.
func awaitedNames(state *staking.State) (names []string) {
	for _, key := range state.Awaited() {
		if v, ok := state.Validator(key); ok {
			names = append(names, v.Name)
		}
	}
	slices.Sort(names)

	return names
}

// isBondChanging reports whether the own bond of a validator changes with the open epoch.
func isBondChanging(state *staking.State, key types.PublicKey) bool {
	return slices.ContainsFunc(state.Delegations(key), func(d staking.Delegation) bool {
		return d.Validator == key && d.Pending+d.Exiting > 0
	})
}

func stakingValidator(v staking.Validator) message.StakingValidator {
	return message.StakingValidator{
		Name:              v.Name,
		Key:               v.Key,
		VRFKey:            v.VRFKey,
		State:             message.ValidatorState(v.Status),
		Kept:              v.Kept,
		ConfiguredStake:   v.Configured,
		CommissionPercent: v.CommissionPercent,
		Maintenance:       v.Maintenance,
		OwnStake:          v.Own,
		DelegatedStake:    v.Delegated,
		PendingStake:      v.Pending,
		ExitingStake:      v.Exiting,
		DelegationRoom:    v.Room,
		NextStake:         v.Weight,
		Rewards:           v.Rewards,
		Slashed:           v.Slashed,
		Uptime:            message.Uptime{Signed: v.Signed, Blocks: v.Blocks},
		JailedUntil:       v.JailedUntil,
		BannedAt:          v.BannedAt,
		Evidence:          v.Evidence,
	}
}
