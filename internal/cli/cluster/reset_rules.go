package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/node/types"
)

// checkReset returns an error if the operator would not reset a network. selected is zero unless the user has named an id.
func checkReset(n *v1alpha1.PosNetwork, selected types.Hash) error {
	switch id := n.Status.NetworkID; {
	case id == "":
		reason, _ := networkPendingReason(n)
		return fmt.Errorf("not reset: network %s has no chain: %s", n.Name, reason)
	case !selected.IsZero() && selected.String() != id:
		return fmt.Errorf("not reset: network %s has another chain by now, id %s", n.Name, id)
	case n.Spec.Paused:
		return fmt.Errorf("not reset: network %s is paused: set spec.paused to false", n.Name)
	case reset.IsRunning(n):
		return fmt.Errorf("not reset again: network %s is still deleting its last chain, and then starts the one with id %s", n.Name, id)
	case reset.HasState(n, v1alpha1.ResetComplete) && n.Spec.Reset.NetworkID == id:
		return errors.New("not reset: " + n.Status.Reset.Message)
	}

	return nil
}

// resetWarnings returns the effects of a reset that a user may not expect.
func resetWarnings(n *v1alpha1.PosNetwork, tests []v1alpha1.PosTest) (warnings []string) {
	for _, t := range tests {
		if isRunning := len(t.Status.Steps) > 0 && t.Status.Verdict == ""; isRunning && t.Spec.Network == n.Name {
			warnings = append(warnings, fmt.Sprintf("test %s runs on this chain, and ends with the verdict Error", t.Name))
		}
	}

	if n.Spec.Hibernate {
		warnings = append(warnings, "the new chain does not run until spec.hibernate is false")
	}
	if other := n.Spec.API.ForwardTo; other != "" && other != n.Name {
		warnings = append(warnings, fmt.Sprintf("the Service %s-api forwards its clients to network %s, which keeps its chain", n.Name, other))
	}

	return warnings
}

// hasResetRequest ignores afterSnapshot, which stays if a manifest has requested the same reset.
func hasResetRequest(n *v1alpha1.PosNetwork, request v1alpha1.Reset) bool {
	return n.Spec.Reset != nil && n.Spec.Reset.NetworkID == request.NetworkID && n.Spec.Reset.Snapshot == request.Snapshot
}

// hasUsedSnapshot reports whether the spec still names the snapshot of a request that the operator has committed.
func hasUsedSnapshot(n *v1alpha1.PosNetwork, request v1alpha1.Reset) bool {
	return request.Snapshot != "" && hasResetRequest(n, request) && n.Status.NetworkID != request.NetworkID
}

// resetPendingReason is like pendingReason, for a network that was read some time after it got a request.
func resetPendingReason(requested, n *v1alpha1.PosNetwork, waited time.Duration) (string, error) {
	request := *requested.Spec.Reset
	isSeen := n.Status.ObservedGeneration >= requested.Generation

	switch {
	case n.UID != requested.UID:
		return "", errors.New("the network was deleted, and another one has its name")
	case n.Status.NetworkID != request.NetworkID:
		return networkPendingReason(n)
	case !hasResetRequest(n, request):
		return "", errors.New("another client has changed spec.reset: if a deployment tool manages that field, set it there")
	case !isSeen && waited > operatorTimeout:
		return "", fmt.Errorf("no status after %v: check that the operator runs and watches this namespace", operatorTimeout)
	case !isSeen:
		return "waiting for the operator", nil
	case reset.HasState(n, v1alpha1.ResetComplete): // a restored manifest has the same request
		return "", errors.New(n.Status.Reset.Message)
	}

	return resetObstacle(n)
}

// resetObstacle returns why a reset has not begun. Ready would describe the old chain, which may well be stalled.
func resetObstacle(n *v1alpha1.PosNetwork) (string, error) {
	c := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionProgressing)
	if c == nil {
		return "waiting for the operator", nil
	}

	mayEnd := c.Reason == conditions.ReasonWaitingForSnapshot || c.Reason == conditions.ReasonAPIServerError
	if isStalled := meta.IsStatusConditionTrue(n.Status.Conditions, v1alpha1.ConditionStalled); n.Spec.Paused || (isStalled && !mayEnd) {
		return "", errors.New(c.Message)
	}
	return cmp.Or(c.Message, c.Reason), nil
}
