package converge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/control/hosts"
)

// With spec.disruption.replaceOnDrain, the operator moves each validator off a draining host, and gives it an empty volume.
//
// The budget then admits no eviction, also before a drain begins. A drainer cordons and evicts within milliseconds, and
// destroys the disk as soon as the pods are gone. That can be long before the operator acts, because the same drain may
// have evicted it. A validator that cannot be moved is let out of the budget, as soon as the usual one would admit that.

const (
	// moveDelay is how long a move must have been possible before it begins. Meanwhile the budget takes effect, and two
	// polls show the evictions and faults that have come before it.
	moveDelay = 10 * time.Second
	// NewVolumeTime is how long a node with a new volume may take to vote, before the next move stops waiting for it.
	NewVolumeTime = hosts.SchedulingTimeout
)

// fate is what becomes of a node on a draining host.
type fate int

const (
	isMoved   fate = iota // when its turn has come
	isEvicted             // under the usual budget, and with its volume
	isKept                // the drain waits, because blocks would be lost with the disk
)

// moves is the plan for the nodes on draining hosts.
type moves struct {
	state    *State
	forecast Forecast
	queue    []Validator // those that are moved; the ones that are down come first
	evicted  []Validator // those with that fate which still run

	isEnabled bool
	keepsPod  bool // a node with the fate isKept still runs
}

func planMoves(s *State, f Forecast, a *Actions) *moves {
	m := &moves{state: s, forecast: f}
	if !s.ReplacesOnDrain || s.isHibernating() || !slices.ContainsFunc(s.Validators, Validator.mayHaveLocalVolume) {
		return m
	}

	m.isEnabled = true
	for _, v := range s.Validators {
		if !v.isOnDrainingHost() {
			continue
		}

		fate, reason := m.judge(v)
		m.add(v, fate)
		if fate != isMoved {
			a.report(fmt.Sprintf("%s is not moved off host %s, because %s", v.Name, v.host(), reason))
		}
	}

	return m
}

func (m *moves) add(v Validator, f fate) {
	hasBegun := !v.mayVote() || v.VolumeLoss != ""

	switch {
	case f == isMoved && hasBegun:
		m.queue = slices.Insert(m.queue, 0, v)
	case f == isMoved:
		m.queue = append(m.queue, v)
	case f == isEvicted && v.PodReady:
		m.evicted = append(m.evicted, v)
	case f == isKept && v.PodRunning:
		m.keepsPod = true
	}
}

// holdsDrain reports whether a drain has to wait anyway. An eviction could then pause the chain for nothing.
func (m *moves) holdsDrain() bool { return len(m.queue) > 0 || m.keepsPod }

// restrictBudget makes the usual budget admit no eviction, except that of one node which cannot be moved.
func (m *moves) restrictBudget(a *Actions) {
	if !m.isEnabled || a.Budget.IsClosed {
		return
	}

	available := names(m.state.Validators, func(v Validator) bool { return v.PodReady && !slices.Contains(a.restarting, v.Name) })
	admitted := names(m.evicted, func(v Validator) bool {
		return !m.holdsDrain() && a.Budget.admits(v.Name, available, m.state.allowsQuorumLoss())
	})

	a.Budget.holdAllBut(admitted[:min(len(admitted), 1)])
	a.Budget.IsClosed = m.keepsPod // otherwise one failed probe would let the pod go
}

func (v Validator) mayHaveLocalVolume() bool {
	p := v.Placement
	isUnread := p.Volume == hosts.UnknownVolume && p.Host.Health != hosts.Unknown

	return p.Volume == hosts.LocalVolume || isUnread
}

func (v Validator) isOnDrainingHost() bool {
	return v.Placement.Host.IsDraining() && (v.Placement.Pod.IsScheduled || v.Placement.AwaitsHost())
}

// judge returns the fate of a node, and the reason if it is not moved.
func (m *moves) judge(v Validator) (fate, string) {
	const remedy = "or set spec.disruption.replaceOnDrain to false"

	p := v.Placement
	r := m.replacement(v, isOnline)
	lost := r.LostBlocks()
	canRun := func(other Validator) bool { return other.Name != v.Name && !other.Placement.AwaitsHost() }

	switch {
	case p.Volume == hosts.UnknownVolume:
		return isKept, "its PersistentVolume cannot be read: let the operator get it, " + remedy
	case p.Volume != hosts.LocalVolume:
		return isEvicted, "its volume is not local"
	case !r.LeavesCopy():
		return isKept, "no other node that responds has the chain: start one, " + remedy
	case len(lost) > 0:
		return isKept, fmt.Sprintf("no other archive that responds has %s: start one, %s", lost[0], remedy)
	case p.Host.Health != hosts.Ready:
		return isEvicted, "the host is not ready"
	case m.state.Spec.Paused, m.state.IsFrozen:
		return isEvicted, "the network is paused, or its spec cannot be applied"
	case v.IsLeaving: // the spec no longer says whether it is an archive
		return isEvicted, "it is leaving the network"
	case r.checkNode() != nil:
		return isEvicted, r.checkNode().Error()
	case p.Host.Admits(p.Pod.Tolerations):
		return isEvicted, "its pod tolerates the drain"
	case !p.HasOtherHost:
		return isEvicted, "no other host takes its pod"
	case !m.forecast.keepsQuorum(m.state.Validators, canRun):
		return isEvicted, "the chain needs its votes"
	}

	return isMoved, ""
}

// replacement returns the rules of kubectl posnet replace. The stored status can be older than the poll.
func (m *moves) replacement(v Validator, isUp func(Validator) bool) Replacement {
	r, _ := NewReplacement(m.state.Stored, v.Name)
	r.down = names(m.state.Validators, func(other Validator) bool { return !isUp(other) })

	return r
}

// obstacle returns what the move of a node waits for. isUp reports the nodes that vote, and are not about to stop.
func (m *moves) obstacle(v Validator, isUp func(Validator) bool) (awaited string, exists bool) {
	s := m.state
	r := m.replacement(v, isUp)

	isLeft := func(other Validator) bool { return other.Name != v.Name && isUp(other) }
	isMissing := func(other Validator) bool { return other.Name != v.Name && !isUp(other) }
	isRestoring := func(other Validator) bool { return isMissing(other) && other.HasNewVolume && !other.isOnDrainingHost() }
	isDamaged := func(other Validator) bool { return other.Name != v.Name && other.isIrreplaceable() }
	list := func(holds func(Validator) bool) string { return strings.Join(names(s.Validators, holds), ", ") }

	hasStatus := r.Name() == v.Name && r.Check() == nil && !IsStale(s.Stored, s.Time)
	keepsBlocks := r.LeavesCopy() && len(r.LostBlocks()) == 0
	keepsQuorum := m.forecast.keepsQuorum(s.Validators, isLeft) && r.Risk() == ""

	switch {
	case s.HasFaults, s.HasTest:
		return "the end of the test or the faults", true
	case v.CannotRestart != "", slices.ContainsFunc(s.Validators, isDamaged):
		return "the repair of " + list(Validator.isIrreplaceable), true
	case !v.Placement.IsKubeletAlive():
		return "a sign that its last process has ended", true
	case slices.ContainsFunc(s.Validators, isRestoring):
		return list(isRestoring) + " to catch up with a new volume", true
	case v.Placement.Pod.IsScheduled && !v.Online:
		return "its pod to be online, or gone", true
	case s.Chain == nil, !hasStatus:
		return "a current status", true
	case !keepsBlocks, !keepsQuorum:
		return strings.TrimSuffix("more nodes to be online: "+list(isMissing), ": "), true
	}

	return "", false
}

// moveMemory measures moveDelay.
type moveMemory struct {
	pod changeTimer[string]
}

// schedule adds the next move to a step that stops no other pod.
func (memory *moveMemory) schedule(m *moves, isUp func(Validator) bool, step *RolloutStep, a *Actions) {
	for _, v := range m.queue {
		subject := fmt.Sprintf("moving %s off host %s, with an empty volume", v.Name, v.host())

		awaited, mustWait := m.obstacle(v, isUp)
		if len(step.Release) > 0 {
			awaited, mustWait = "the restart of "+strings.Join(step.Release, ", "), true
		}
		if mustWait {
			a.report(subject + ": waiting for " + awaited)
			continue
		}

		a.report(subject)
		if memory.pod.update(podID(v), m.state.Time) >= moveDelay {
			step.restart = v
			step.move = []string{v.Name}
		}
		return
	}

	*memory = moveMemory{}
}
