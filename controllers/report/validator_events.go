package report

import (
	"context"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// recordValidators reports the penalties, the changes of stake and the equivocations since an earlier status.
// A validator that one of the statuses lacks has no stake there.
func (e Events) recordValidators(ctx context.Context, n *v1alpha1.PosNetwork, before v1alpha1.PosNetworkStatus) {
	previous := map[string]v1alpha1.ValidatorStatus{}
	for _, v := range before.ValidatorStatuses {
		previous[v.Name] = v
	}
	wereStakesKnown := before.TotalStake > 0 && before.Phase != v1alpha1.PhasePending

	for _, current := range withDeparted(n.Status.ValidatorStatuses, before.ValidatorStatuses) {
		validator := e.Validator(n, current.Name)
		old, wasListed := previous[current.Name]

		recordPenalties(ctx, validator, old, current)
		if wereStakesKnown {
			recordStake(ctx, validator, old, current)
		}
		if wasListed && current.Evidence > old.Evidence {
			validator.Warning(ctx, eventEquivocation,
				"validator %s has signed conflicting votes, %d times in total", current.Name, current.Evidence)
		}
	}
}

// withDeparted returns the current validators, followed by an entry without stake for each one that has left.
func withDeparted(current, previous []v1alpha1.ValidatorStatus) []v1alpha1.ValidatorStatus {
	all := slices.Clone(current)
	for _, v := range previous {
		hasName := func(other v1alpha1.ValidatorStatus) bool { return other.Name == v.Name }
		if !slices.ContainsFunc(all, hasName) {
			all = append(all, v1alpha1.ValidatorStatus{Name: v.Name})
		}
	}

	return all
}

func recordStake(ctx context.Context, validator Subject, old, current v1alpha1.ValidatorStatus) {
	switch from, to := reportedStake(old), reportedStake(current); {
	case from == to:
	case from == 0:
		validator.Normal(ctx, eventStakeChanged, "validator %s has joined with a stake of %d", current.Name, to)
	case to == 0:
		validator.Normal(ctx, eventStakeChanged, "validator %s has left with its stake of %d", current.Name, from)
	default:
		validator.Normal(ctx, eventStakeChanged, "the stake of %s has changed from %d to %d", current.Name, from, to)
	}
}

// reportedStake returns the stake whose changes are Events. With staking, the effective one changes in each epoch.
func reportedStake(v v1alpha1.ValidatorStatus) int64 {
	if hasStaking(v) {
		return v.Staking.ConfiguredStake
	}

	return v.EffectiveStake
}

func hasStaking(v v1alpha1.ValidatorStatus) bool { return v.Staking.State != "" }

func recordPenalties(ctx context.Context, validator Subject, old, current v1alpha1.ValidatorStatus) {
	name := current.Name
	if lost := current.Staking.Slashed - old.Staking.Slashed; lost > 0 && hasStaking(old) {
		validator.Warning(ctx, eventSlashed, "validator %s and its delegators have lost %d tokens", name, lost)
	}

	switch from, to := old.Staking.State, current.Staking.State; {
	case from == to:
	case to == v1alpha1.ValidatorJailed:
		validator.Warning(ctx, eventJailed,
			"validator %s has signed too few blocks, and is jailed until height %d", name, current.Staking.JailedUntil)
	case to == v1alpha1.ValidatorBanned && current.Stake > 0: // without stake, it was already removed from the spec
		validator.Warning(ctx, eventBanned, "validator %s is banned for double signing: %s", name, nodestatus.PenaltyRemedy)
	case from == v1alpha1.ValidatorJailed && to == v1alpha1.ValidatorActive:
		validator.Normal(ctx, eventUnjailed, "validator %s has returned from jail", name)
	}
}
