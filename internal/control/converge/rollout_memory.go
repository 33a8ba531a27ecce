package converge

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// quorumTimeout is how long a restart waits for other validators before it counts as blocked. Their pods are ready,
// or they would be restarted first, so nothing else reports that they may never come back.
const quorumTimeout = 15 * time.Minute

// quorumTimer measures how long a rollout has waited for validators to count, or for a host.
type quorumTimer struct {
	since time.Time // zero: it does not wait
}

func (t *quorumTimer) limit(step *RolloutStep, s *State, isIntervalLong bool) {
	lacksVotes := step.need == needsBlock && !isIntervalLong // an interval ends by itself, if only after an hour
	isDraining := slices.ContainsFunc(s.Validators, func(v Validator) bool { return v.Placement.Host.IsDraining() })

	switch {
	case step.need != needsNodes && step.need != needsHost && !lacksVotes:
		t.since = time.Time{}
	case t.since.IsZero():
		t.since = s.Time
	case s.Time.Sub(t.since) < quorumTimeout:
	case step.need == needsHost:
		step.BlockedReason = step.Waiting
	case lacksVotes:
		step.BlockedReason = step.Waiting + ": if the chain is idle, send a transfer"
	case isDraining: // a hibernation would end the drain, and some pods would not return
		step.BlockedReason = step.Waiting
	default:
		step.BlockedReason = step.Waiting + ". To restart all at once, set spec.hibernate to true and back to false"
	}
}

// maxViewLag is how long a driver's view of the pods may lack a change that it has made.
const maxViewLag = time.Minute

// lastRestart is the last released validator that could vote.
type lastRestart struct {
	name     string
	instance string // of the pod that had to end
	deadline time.Time
}

func (l *lastRestart) record(v Validator, now time.Time, p Policy) {
	*l = lastRestart{name: v.Name, instance: v.Instance, deadline: now.Add(cmp.Or(p.RestartTimeout, maxViewLag))}
}

// pending returns the name of the validator until a new pod of it counts, or its time is up. The time
// does not end for a pod that follows the chain without voting.
func (l *lastRestart) pending(s *State) string {
	isNewPod := func(v Validator) bool { return v.Name == l.name && v.Instance != l.instance }
	isBack := func(v Validator) bool { return isNewPod(v) && v.CountsForQuorum && !v.IsUnheard }
	lacksVotes := func(v Validator) bool { return isNewPod(v) && (v.owesFirstVote() || v.neverVotes()) }

	isOver := !s.Time.Before(l.deadline) && !slices.ContainsFunc(s.Validators, lacksVotes)
	if slices.ContainsFunc(s.Validators, isBack) || isOver {
		*l = lastRestart{}
	}

	return l.name
}

// endingPods are the pods that were released or moved, with the time until which a view may not show that. Such a
// pod can count for a moment, and must not get stake then.
type endingPods map[string]time.Time

func podID(v Validator) string { return v.Name + "/" + v.Instance }

func (e *endingPods) update(s *State, released, moved []string) {
	if *e == nil {
		*e = endingPods{}
	}
	maps.DeleteFunc(*e, func(_ string, until time.Time) bool { return !s.Time.Before(until) })

	for _, v := range s.Validators {
		isReplaced := v.Pod != PodCurrent && slices.Contains(released, v.Name) && !s.Spec.Paused
		if isReplaced || slices.Contains(moved, v.Name) {
			(*e)[podID(v)] = s.Time.Add(maxViewLag)
		}
	}
}

// ForgetRelease is for a driver that could not give a released validator its template. The pod then leaves
// Actions.Ending. The loop itself still expects its end, because the write may have succeeded.
func (m *Memory) ForgetRelease(name string) {
	maps.DeleteFunc(m.changedPods, func(id string, _ time.Time) bool { return strings.HasPrefix(id, name+"/") })
}

func (e endingPods) has(v Validator) bool {
	_, isEnding := e[podID(v)]

	return isEnding
}
