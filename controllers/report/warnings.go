package report

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

// A condition causes a Warning when it becomes true, or gets another reason. But an ordinary start or rollout must cause none,
// because alerts and deployment tools act on Warnings. For example, Degraded is true with the reason ValidatorsOffline during
// each restart of a validator. That causes a Warning only if no start or change explains it.

// conditionWarnings returns the Warnings about the conditions of a new status.
func conditionWarnings(c StatusChange) (warnings []conditions.Issue) {
	before, after := c.Before, c.Network.Status
	watched := []string{v1alpha1.ConditionStalled, v1alpha1.ConditionDegraded, v1alpha1.ConditionDrainBlocked}

	// Moves concentrate the stake until the last new host has joined.
	if hasMoved := c.ReplacesOnDrain && hasChangedHost(before, after); !hasMoved {
		watched = append(watched, v1alpha1.ConditionStakeConcentrated)
	}

	for _, kind := range watched {
		condition, isTrue := trueCondition(after, kind)

		// The start of a node has excused Degraded so far, so its failure is news even if the reason stays.
		hasStartFailed := kind == v1alpha1.ConditionDegraded && converge.HasStartFailed(before, after)
		isNews := isTrue && (hasStartFailed || isNew(before, condition))
		if isNews && !isExpected(before, after, condition) {
			warnings = append(warnings, conditions.Issue{Reason: condition.Reason, Message: condition.Message})
		}
	}

	if diverged, isTrue := trueCondition(after, v1alpha1.ConditionDiverged); isTrue && isNew(before, diverged) {
		warnings = append(warnings, conditions.Issue{Reason: v1alpha1.ConditionDiverged, Message: diverged.Message})
	}

	return warnings
}

// trueCondition returns a condition, and reports whether it exists and is true.
func trueCondition(s v1alpha1.PosNetworkStatus, kind string) (*metav1.Condition, bool) {
	c := meta.FindStatusCondition(s.Conditions, kind)

	return c, c != nil && c.Status == metav1.ConditionTrue
}

// isNew reports whether a true condition was false before, or had another reason.
func isNew(before v1alpha1.PosNetworkStatus, c *metav1.Condition) bool {
	previous, wasTrue := trueCondition(before, c.Type)

	return !wasTrue || previous.Reason != c.Reason
}

// isExpected reports whether a condition that has become true needs no Warning.
func isExpected(before, after v1alpha1.PosNetworkStatus, c *metav1.Condition) bool {
	switch c.Reason {
	case conditions.ReasonChainLost: // recordContinuity reports it
		return true
	case conditions.ReasonValidatorsBehind: // each restarted validator is, for a moment
		return true
	case conditions.ReasonSingleNode, conditions.ReasonThirdInOneZone: // the cluster may have no other host or zone
		return true
	case conditions.ReasonThirdOnOneNode: // unless the cluster has the hosts to spread the stake
		return !conditions.AdvisesMove(c)

	case conditions.ReasonValidatorsOffline:
		return explainsAbsence(after)
	case conditions.ReasonValidatorsDisconnected: // a restarted validator responds before it reaches its peers
		return explainsAbsence(after) || wasRestarting(before)
	case conditions.ReasonFullNodesNotReady: // full nodes may start after the validators, so the condition has only changed its reason
		return explainsAbsence(after) || meta.IsStatusConditionTrue(before.Conditions, c.Type)

	default: // Stalled causes the Warning for a reason that both have
		stalled, isStalled := trueCondition(after, v1alpha1.ConditionStalled)
		return isStalled && c.Type != v1alpha1.ConditionStalled && c.Reason == stalled.Reason
	}
}

// explainsAbsence reports whether the status has a cause for missing nodes: the network starts, or is being changed. A lost
// quorum counts too, because it has a Warning of its own.
func explainsAbsence(s v1alpha1.PosNetworkStatus) bool {
	isChanging := s.Phase == v1alpha1.PhasePending || meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionProgressing)

	return isChanging || meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionQuorumLost)
}

// wasRestarting reports whether a validator may just have started.
func wasRestarting(before v1alpha1.PosNetworkStatus) bool {
	degraded := meta.FindStatusCondition(before.Conditions, v1alpha1.ConditionDegraded)
	wasOffline := degraded != nil && degraded.Reason == conditions.ReasonValidatorsOffline

	return wasOffline || meta.IsStatusConditionTrue(before.Conditions, v1alpha1.ConditionProgressing)
}

// hasChangedHost reports whether some node has left one host for another between two statuses.
func hasChangedHost(before, after v1alpha1.PosNetworkStatus) bool {
	oldHosts := map[string]string{}
	for _, v := range before.ValidatorStatuses {
		oldHosts[v.Name] = v.Host
	}

	return slices.ContainsFunc(after.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool {
		return oldHosts[v.Name] != "" && oldHosts[v.Name] != v.Host
	})
}
