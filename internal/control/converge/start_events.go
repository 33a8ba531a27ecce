package converge

import (
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// HasStartFailed reports whether the start of some node has ended between two statuses, although it does not vote.
func HasStartFailed(before, after v1alpha1.PosNetworkStatus) bool {
	isDown := map[string]bool{}
	for _, v := range after.ValidatorStatuses {
		isDown[v.Name] = !v.Starting && !v.Voting
	}

	return slices.ContainsFunc(before.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool { return v.Starting && isDown[v.Name] })
}

// isPlannedPause reports whether a halted chain lacks only nodes that a change is starting, as in each rollout of a
// network with one validator.
func isPlannedPause(s v1alpha1.PosNetworkStatus) bool {
	isStarting := func(v v1alpha1.ValidatorStatus) bool { return v.Starting }
	willVote := func(v v1alpha1.ValidatorStatus) bool { return v.Starting || conditions.IsPresent(v) }

	return slices.ContainsFunc(s.ValidatorStatuses, isStarting) && Liveness(&s, willVote).Halt() == nil
}

// hasPauseFailed reports whether a planned pause has become an outage. The chain must be halted in both statuses.
func hasPauseFailed(before, after v1alpha1.PosNetworkStatus) bool {
	return isPlannedPause(before) && !isPlannedPause(after)
}
