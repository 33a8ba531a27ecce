package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/rpc/errdefs"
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

	return Pools(head.Staking, head.Next.Validators), nil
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
