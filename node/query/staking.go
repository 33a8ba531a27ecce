package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/staking"
	"github.com/posnet/posnet/node/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var errNoStaking = errdefs.PermissionDenied.Errorf(
	"staking is disabled on this network: set spec.staking in the manifest of a new network")

// Staking returns all validators with their pools, after the newest block.
func (r *Reader) Staking(context.Context) (message.Staking, error) {
	head := r.head()
	if head.Staking == nil {
		return message.Staking{}, errNoStaking
	}

	out := message.Staking{
		Head:    head.Height,
		Awaited: awaitedNames(head.Staking),
		Totals:  message.StakingTotals(head.Staking.Totals()),
	}
	out.EpochEnd, out.EpochDelay = epochEnd(head.Staking, head.Height)

	for _, v := range head.Staking.Validators() {
		row := stakingValidator(v)
		row.Unconfirmed = head.Staking.Confirms() && v.Weight != v.WantedWeight ||
			out.EpochDelay > 0 && isBondChanging(head.Staking, v.Key)
		if member, ok := head.Next.Validators.ByKey(v.Key); ok {
			row.EffectiveStake = member.Stake
		}
		out.Validators = append(out.Validators, row)
	}
	slices.SortStableFunc(out.Validators, func(a, b message.StakingValidator) int { return cmp.Compare(a.Name, b.Name) })

	return out, nil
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
		NextStake:         v.Weight,
		Rewards:           v.Rewards,
		Slashed:           v.Slashed,
		Uptime:            message.Uptime{Signed: v.Signed, Blocks: v.Blocks},
		JailedUntil:       v.JailedUntil,
		BannedAt:          v.BannedAt,
		Evidence:          v.Evidence,
	}
}

// Delegations returns the tokens that an account has with validators, after the newest block.
func (r *Reader) Delegations(_ context.Context, account types.Account) (message.Delegations, error) {
	head := r.head()
	if head.Staking == nil {
		return message.Delegations{}, errNoStaking
	}

	out := message.Delegations{
		Account:     account,
		Delegations: []message.Delegation{},
		Head:        head.Height,
		Awaited:     awaitedNames(head.Staking),
	}
	out.EpochEnd, out.EpochDelay = epochEnd(head.Staking, head.Height)

	key, isKeyed := account.Key()
	if !isKeyed {
		return out, nil
	}

	for _, d := range head.Staking.Delegations(key) {
		row := message.Delegation{
			Validator: d.Validator,
			Name:      d.Name,
			State:     message.ValidatorState(d.Status),
			Shares:    d.Shares.String(),
			Tokens:    d.Tokens,
			Pending:   d.Pending,
			Exiting:   d.Exiting,
			Unbonding: []message.Unbonding{},
		}
		for _, u := range d.Unbonding {
			row.Unbonding = append(row.Unbonding, message.Unbonding(u))
		}
		out.Delegations = append(out.Delegations, row)
	}
	slices.SortStableFunc(out.Delegations, func(a, b message.Delegation) int { return cmp.Compare(a.Name, b.Name) })

	return out, nil
}

// penaltyWarning returns a warning if a validator is jailed or banned, or "". state is nil without staking.
func penaltyWarning(state *staking.State, key types.PublicKey) string {
	if state == nil {
		return ""
	}

	switch v, _ := state.Validator(key); v.Status {
	case staking.Jailed:
		return fmt.Sprintf("this validator is jailed until block %d: it unjails itself once it has caught up", v.JailedUntil)
	case staking.Banned:
		return "this validator is banned for double signing: replace it with a validator with new keys"
	}

	return ""
}
