package converge

import (
	"cmp"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/control/hosts"
)

// With spec.disruption.replaceOnDrain, a drain does not end while its host has a volume that the network needs.
//
// A drainer cordons and evicts within milliseconds, and destroys the disks as soon as the pods are gone. That can be long
// before the operator acts, because the same drain may have evicted it. So the budget holds all pods at all times, also
// those that are not ready. A pod leaves a draining host only by a move, which gives its node an empty volume elsewhere.
// Whatever prevents that move makes the drain wait: see move_check.go. Package move has the phases of one node's move.
//
// The rule has two gaps, and the status warns of both:
//
//   - No budget holds a pod that is pending, ending or missing. Its node is moved all the same, even after the deletion
//     of its host, if the old process is known to have ended.
//   - No wait makes the move of a validator with a third of the stake safe, and a paused network is not changed. Those
//     pods are evicted with their volumes, after all moves, and only if they have no last copy.

// moves is the plan for the nodes on draining hosts. Its lists are in the order in which the nodes leave.
type moves struct {
	state     *State
	isEnabled bool

	queue      []string    // those that leave only by a move
	evictable  []Validator // those that run, and leave with their volumes under the usual budget
	lastCopies []Validator // without replaceOnDrain: see last_copy.go
}

func planMoves(s *State, f Forecast, a *Actions) *moves {
	m := &moves{state: s}
	if !s.ReplacesOnDrain {
		m.lastCopies = findLastCopies(s, a)
		return m
	}

	m.isEnabled = !s.isHibernating() && slices.ContainsFunc(s.Validators, Validator.mayHaveLocalVolume)
	for _, v := range leavingOrder(s.Validators) {
		m.add(v, f, a)
	}

	return m
}

// leavingOrder returns the nodes that must leave their hosts. Those that are down come first, since that costs no vote.
func leavingOrder(validators []Validator) []Validator {
	rank := func(v Validator) int {
		switch {
		case v.VolumeLoss != "": // its move was interrupted
			return 0
		case !v.mayVote():
			return 1
		}
		return 2
	}

	leaving := slices.DeleteFunc(slices.Clone(validators), func(v Validator) bool { return !v.Placement.MustLeave() })
	slices.SortFunc(leaving, func(a, b Validator) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Stake, b.Stake), strings.Compare(a.Name, b.Name))
	})

	return leaving
}

func (m *moves) add(v Validator, f Forecast, a *Actions) {
	s := m.state
	if !v.mayHaveLocalVolume() {
		m.addMovable(v, a)
		return
	}

	hasThird := f.staysCritical(slices.IndexFunc(s.Validators, func(other Validator) bool { return other.Name == v.Name }))
	if s.LacksBudgets {
		a.warnOfVolume(v, obstacle{cause: "the network has no disruption budget", remedy: "drain the host only after the node has left it"})
	}

	lastCopy := s.checkBlocks(v, func(other Validator) bool { return other.CountsForQuorum && !other.IsStopped && !a.removes(other) })

	switch {
	case s.isHibernating():
		a.warnOfVolume(v, obstacle{cause: "the network is hibernated", remedy: adviseUncordon(v.host()) + ", and set spec.hibernate to false"})
	case lastCopy != nil:
		m.queue = append(m.queue, v.Name)
		if isUnheld := !v.Placement.Pod.IsScheduled && !v.Placement.IsKeyLocked; isUnheld { // the drain can end before the copy exists
			a.warnOfVolume(v, *lastCopy)
		}
	case s.Spec.Paused:
		a.warnOfVolume(v, pausedNetwork)
		m.allowEviction(v)
	case hasThird && v.PodRunning && !s.allowsQuorumLoss():
		a.holdDrain(s, v, neededVotes(v))
	case hasThird:
		a.warnOfVolume(v, neededVotes(v))
		m.allowEviction(v)
	default:
		m.queue = append(m.queue, v.Name)
	}
}

// addMovable is for a node that takes its volume along.
func (m *moves) addMovable(v Validator, a *Actions) {
	s := m.state
	if v.PodReady && slices.Contains(a.Budget.Critical, v.Name) && !s.allowsQuorumLoss() && !s.LacksBudgets {
		a.holdDrain(s, v, chainWouldPause)
	} else {
		m.allowEviction(v)
	}
}

var pausedNetwork = obstacle{cause: "the network is paused", remedy: "set spec.paused to false"}

func neededVotes(v Validator) obstacle {
	return obstacle{cause: "the chain needs its votes", remedy: "give it less than a third of the stake, or " + adviseRiskyReplacement(v)}
}

func (m *moves) allowEviction(v Validator) {
	if v.PodRunning {
		m.evictable = append(m.evictable, v)
	}
}

// arePending reports whether some node has yet to move. An eviction could take the quorum that the move needs.
func (m *moves) arePending() bool { return len(m.queue) > 0 }

// holders returns the nodes whose pods must neither restart nor stop, because the drain would end with them.
func (m *moves) holders() []string {
	awaitsMove := func(v Validator) bool { return v.PodRunning && slices.Contains(m.queue, v.Name) }
	isDraining := func(v Validator) bool { return v.Placement.Host.IsDraining() }

	return append(names(m.state.Validators, awaitsMove), names(m.lastCopies, isDraining)...)
}

// restrictStops makes a test or a fault wait while a pod holds up a drain.
func (m *moves) restrictStops(a *Actions) {
	for _, name := range m.holders() {
		if i := slices.Index(a.Stop, name); i >= 0 {
			a.Stop = slices.Delete(a.Stop, i, i+1)
			a.report(name + " is not stopped while its pod holds up a drain")
		}
	}
}

// restrictBudget replaces the usual budget with one that holds all pods, except for at most one that is evictable.
func (m *moves) restrictBudget(p Policy, a *Actions) {
	if !m.isEnabled {
		return
	}

	var exempt []Validator
	for _, v := range m.evictable {
		if o := m.evictionObstacle(v, exempt, p, a); o != nil {
			a.holdDrain(m.state, v, *o)
		} else {
			exempt = append(exempt, v)
		}
	}

	if !a.Budget.IsClosed {
		a.Budget.holdAllBut(names(exempt, func(Validator) bool { return true }))
	}
}

// evictionObstacle returns why an evictable pod must stay for now, or nil.
func (m *moves) evictionObstacle(v Validator, exempt []Validator, p Policy, a *Actions) *obstacle {
	s := m.state
	available := names(s.Validators, func(other Validator) bool {
		return other.Name == v.Name || (other.PodReady && !slices.Contains(a.restarting, other.Name))
	})
	costsNothing := !v.PodReady && !v.mayHaveLocalVolume()
	isAdmitted := costsNothing || a.Budget.admits(v.Name, available, s.allowsQuorumLoss())

	switch {
	case m.arePending():
		return routine("other nodes must move first", "")
	case !isAdmitted && slices.Contains(a.Budget.Critical, v.Name):
		return &chainWouldPause
	case !isAdmitted, a.Budget.IsClosed:
		return routine("the network cannot spare another node", adviseOnNodes(s, p))
	case len(exempt) == 0:
		return nil
	case exempt[0].host() == v.host():
		return routine(exempt[0].Name+" is evicted first", "")
	}

	// Nothing shows which of several cordoned hosts is being drained, and the budget can spare only one pod.
	first := exempt[0].host()
	return &obstacle{cause: "host " + first + " is cordoned, too", remedy: "drain that one first, or " + adviseUncordon(first)}
}

func adviseUncordon(host string) string { return `run "kubectl uncordon ` + host + `"` }

func (v Validator) mayHaveLocalVolume() bool {
	p := v.Placement
	isUnread := p.Volume == hosts.UnknownVolume && p.Host.Health != hosts.Unknown

	return p.Volume == hosts.LocalVolume || isUnread
}
