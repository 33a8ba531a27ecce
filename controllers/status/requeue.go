package status

import (
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/miner"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/control/nodemonitor"
)

// Watches and the node monitor trigger most reconciles. But no event reports that a time limit has passed, or that an obstacle
// such as a quota has gone. A network that waits for either is reconciled again at intervals.

// moveInterval is the delay between reconciles during a move. It is short, because a validator is down meanwhile.
const moveInterval = time.Second

// deadlines are the delays after which some part of a network needs a reconcile.
type deadlines []time.Duration

// result schedules the earliest of them, if there is one.
func (d deadlines) result() ctrl.Result {
	if len(d) == 0 {
		return ctrl.Result{}
	}

	return ctrl.Result{RequeueAfter: slices.Min(d)}
}

// requeueInterval returns the interval at which a network must be reconciled, and whether it needs one.
func requeueInterval(s *state.Observed, d *state.Desired, out *state.Outcome, status v1alpha1.PosNetworkStatus) (time.Duration, bool) {
	switch {
	case out.Mining != nil && out.Mining.State == v1alpha1.MiningRunning:
		return miner.SyncInterval, true
	case len(d.Actions.DelayClaim) > 0 && d.Actions.IsMoving():
		return moveInterval, true
	}

	return state.RequeueInterval, needsRequeue(s, d, out) || hasTimeLimit(s, status)
}

// needsRequeue reports whether something can change without an event that triggers a reconcile.
func needsRequeue(s *state.Observed, d *state.Desired, out *state.Outcome) bool {
	// No watch reports the changes of the network that the Service forwards to.
	isForwarding := s.Network.Spec.API.ForwardTo != ""

	return hasObstacle(s, d, out) || isChanging(s, d, out) || isForwarding
}

// hasObstacle reports whether the status names a problem, whose cause can end unnoticed.
func hasObstacle(s *state.Observed, d *state.Desired, out *state.Outcome) bool {
	hasNodeIssue := len(s.PodIssues) > 0 || len(s.KeyIssues(d)) > 0 || len(d.Actions.Risks) > 0
	isBlocked := len(out.Blockers) > 0 || len(d.Actions.Blockers) > 0

	return hasNodeIssue || isBlocked || s.AwaitsNodes(d)
}

// isChanging reports whether a step, the control loop or a node has work under way.
func isChanging(s *state.Observed, d *state.Desired, out *state.Outcome) bool {
	hasProgress := len(out.Progress) > 0 || len(d.Actions.Progress) > 0
	hasWorkingNode := slices.ContainsFunc(s.Nodes.Nodes, func(n nodemonitor.Node) bool { return !n.WorkingSince.IsZero() })

	return hasProgress || hasWorkingNode || d.Actions.Recheck
}

// hasTimeLimit reports whether a test, a fault or the start of a node is under way. Each ends after some time.
func hasTimeLimit(s *state.Observed, status v1alpha1.PosNetworkStatus) bool {
	hasStartingNode := slices.ContainsFunc(status.ValidatorStatuses, func(v v1alpha1.ValidatorStatus) bool { return v.Starting })

	return s.Test != nil || len(status.Faults) > 0 || hasStartingNode
}
