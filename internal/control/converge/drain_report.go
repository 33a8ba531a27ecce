package converge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// A node that cannot leave a draining host is first reported as progress. When its wait is overdue, the drain counts as
// blocked. If no pod holds up that drain, the volume counts as being at risk instead.
const (
	// obstacleTime makes a wait for the user overdue. It lets a slow poll or a short cordon pass.
	obstacleTime = 15 * time.Second
	// routineTime makes any wait overdue, unless some node leaves or fetches blocks meanwhile. It covers a slow restart.
	routineTime = 5 * time.Minute
	// drainTimeout makes the network stalled. The upgrade of an EKS node group fails after the same time.
	drainTimeout = 15 * time.Minute
)

// obstacle is why a node cannot leave its host.
type obstacle struct {
	cause     string // completes "because …"
	remedy    string // optional
	isRoutine bool   // it also occurs in a healthy upgrade, and passes by itself
}

func routine(cause, remedy string) *obstacle {
	return &obstacle{cause: cause, remedy: remedy, isRoutine: true}
}

func (o obstacle) String() string { return strings.TrimSuffix(o.cause+": "+o.remedy, ": ") }

// drainWait is some nodes of a host with the same obstacle.
type drainWait struct {
	obstacle
	host   string
	isHeld bool // their pods hold up the drain
	nodes  []Validator
}

func (w drainWait) describe() string {
	if w.isHeld {
		return fmt.Sprintf("a drain of host %s waits for %s, because %s", w.host, joinNames(w.nodes), w.obstacle)
	}
	return fmt.Sprintf("the move of %s off host %s waits, because %s", joinNames(w.nodes), w.host, w.obstacle)
}

// holdDrain notes why a node stays on a draining host, unless that is known.
func (a *Actions) holdDrain(s *State, v Validator, o obstacle) {
	if slices.Contains(a.waitingNodes(), v.Name) {
		return
	}

	isHeld := v.PodRunning && !s.LacksBudgets && !v.HasBudgetFailed
	i := slices.IndexFunc(a.drainWaits, func(w drainWait) bool { return w.obstacle == o && w.host == v.host() && w.isHeld == isHeld })
	if i < 0 {
		i = len(a.drainWaits)
		a.drainWaits = append(a.drainWaits, drainWait{obstacle: o, host: v.host(), isHeld: isHeld})
	}
	a.drainWaits[i].nodes = append(a.drainWaits[i].nodes, v)
}

func (a *Actions) waitingNodes() (waiting []string) {
	for _, w := range a.drainWaits {
		for _, v := range w.nodes {
			waiting = append(waiting, v.Name)
		}
	}

	return waiting
}

// warnOfVolume reports that the drain of a node's host can end without a move. A deleted host is a failure of the pod.
func (a *Actions) warnOfVolume(v Validator, o obstacle) {
	isBeingReplaced := v.HasNewVolume && v.Placement.Pod.IsScheduled && !v.PodRunning // its pod ends with a deleted claim

	if v.Placement.Host.IsDraining() && !isBeingReplaced {
		message := fmt.Sprintf("the volume of %s is lost if the drain of host %s destroys its disks, because %s", v.Name, v.host(), o)
		a.Risks = append(a.Risks, conditions.Issue{Reason: conditions.ReasonVolumeAtRisk, Message: message})
	}
}

// drainTimer measures how long drains have waited.
type drainTimer struct {
	waiting   []string
	since     time.Time // when the first node began to wait, or some node last got further
	fetched   uint64    // see fetchPosition
	needsUser changeTimer[bool]
}

// update returns for how long no node has got further, and whether an obstacle has needed the user for obstacleTime.
func (t *drainTimer) update(s *State, a *Actions) (waited time.Duration, needsUser bool) {
	waiting := a.waitingNodes()
	if a.dueMove != "" {
		waiting = append(waiting, a.dueMove)
	}

	hasObstacle := slices.ContainsFunc(a.drainWaits, func(w drainWait) bool { return !w.isRoutine })
	hasNodeLeft := slices.ContainsFunc(t.waiting, func(name string) bool { return !slices.Contains(waiting, name) })
	fetched := fetchPosition(s.Validators)
	isFetching := fetched != t.fetched || a.isReplaying
	blockedAt, wasBlocked := s.blockedAt()

	switch {
	case t.since.IsZero() && wasBlocked: // the operator has restarted
		t.since = blockedAt
	case len(t.waiting) == 0, hasNodeLeft, isFetching && !hasObstacle:
		t.since = s.Time
	}
	t.waiting = waiting
	t.fetched = fetched

	hasLasted := t.needsUser.update(hasObstacle, s.Time) >= obstacleTime

	return s.Time.Sub(t.since), hasObstacle && (hasLasted || wasBlocked)
}

// fetchPosition returns a number that changes while nodes backfill.
func fetchPosition(validators []Validator) (position uint64) {
	for _, v := range validators {
		if v.Backfill.IsActive() {
			position += v.OldestBlock
		}
	}

	return position
}

func (s *State) blockedAt() (at time.Time, isBlocked bool) {
	if s.Stored == nil {
		return at, false
	}

	c := meta.FindStatusCondition(s.Stored.Status.Conditions, v1alpha1.ConditionDrainBlocked)
	if c == nil || c.Status != metav1.ConditionTrue {
		return at, false
	}
	return c.LastTransitionTime.Time, true
}

// report turns the waits of a step into progress, risks and blockers.
func (t *drainTimer) report(s *State, a *Actions) {
	waited, needsUser := t.update(s, a)

	for _, w := range a.drainWaits {
		staysWithoutPod := !w.isHeld && slices.ContainsFunc(w.nodes, func(v Validator) bool { return v.IsStopped })
		isOverdue := waited >= routineTime || (needsUser && !w.isRoutine) || staysWithoutPod

		switch {
		case !isOverdue:
			reportWait(w, a)
		case w.isHeld && waited >= drainTimeout:
			a.BlockedDrains = append(a.BlockedDrains, w.issue())
			a.Blockers = append(a.Blockers, w.issue())
		case w.isHeld:
			a.BlockedDrains = append(a.BlockedDrains, w.issue())
			a.report(w.describe())
		default:
			a.report(w.describe())
			for _, v := range w.nodes {
				a.warnOfVolume(v, w.obstacle)
			}
		}
	}
}

func (w drainWait) issue() conditions.Issue {
	return conditions.Issue{Reason: conditions.ReasonDrainBlocked, Message: w.describe()}
}

// reportWait is for a wait that is not overdue. A routine one needs no remedy yet.
func reportWait(w drainWait, a *Actions) {
	if w.isRoutine {
		w.remedy = ""
	}
	a.report(w.describe())

	for _, v := range w.nodes {
		if !w.isHeld && !v.Placement.Pod.IsScheduled {
			a.moving = append(a.moving, v.Name)
		}
	}
}

// Expects reports whether the issue of a node's pod is a normal part of its move. Such a pod has no host for a while.
func (a *Actions) Expects(node string, issue conditions.Issue) bool {
	lacksHost := issue.Reason == conditions.ReasonUnschedulable || issue.Reason == conditions.ReasonNodeLost

	return lacksHost && a.Moves(node)
}

// Moves reports whether the move of a node is due or under way.
func (a *Actions) Moves(node string) bool {
	return node == a.dueMove || slices.Contains(a.moving, node)
}

// IsMoving reports whether a move is due or under way.
func (a *Actions) IsMoving() bool { return a.dueMove != "" || len(a.moving) > 0 }
