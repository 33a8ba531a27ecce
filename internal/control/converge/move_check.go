package converge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/control/hosts"
)

// NewVolumeTime is how long a node with a new volume may take to vote and to backfill, before the next move stops waiting.
const NewVolumeTime = hosts.SchedulingTimeout

// adviseOnRepair resolves the case in which a rollout would repair the nodes that a move needs, but waits for their moves.
const adviseOnRepair = "if a node needs a restart, end the drain and uncordon its host first"

// moveCheck decides whether the volume of a node may be deleted now.
type moveCheck struct {
	state    *State
	forecast Forecast
	policy   Policy

	isUp     func(Validator) bool // it votes, and is not about to stop
	underWay []string             // the nodes whose moves have begun
}

// reportObstacles notes what keeps the nodes of a queue on their hosts, and returns those that could move now.
func (c moveCheck) reportObstacles(queue []string, a *Actions) (movable []Validator) {
	for _, v := range c.state.find(queue) {
		if o := c.obstacle(v); o != nil {
			a.holdDrain(c.state, v, *o)
		} else {
			movable = append(movable, v)
		}
	}

	return movable
}

// obstacle returns what prevents the move of a node, or nil. One that needs the user goes before a routine one.
func (c moveCheck) obstacle(v Validator) *obstacle {
	if o := c.checkNetwork(v); o != nil {
		return o
	}
	if c.state.Chain == nil {
		return c.checkStatus(v)
	}

	all := []*obstacle{
		c.checkStatus(v), c.state.checkBlocks(v, c.isUp), c.checkSuccessor(v), c.checkProcess(v), c.checkTurn(v), c.checkQuorum(v),
	}
	if i := slices.IndexFunc(all, func(o *obstacle) bool { return o != nil && !o.isRoutine }); i >= 0 {
		return all[i]
	}
	return cmp.Or(all...)
}

// checkNetwork requires that the operator may change the network, and could start the node again.
func (c moveCheck) checkNetwork(v Validator) *obstacle {
	s := c.state
	isDamaged := func(other Validator) bool { return other.Name != v.Name && other.isIrreplaceable() }
	damaged := slices.IndexFunc(s.Validators, isDamaged)

	switch {
	case s.Spec.Paused:
		return &pausedNetwork
	case s.IsFrozen:
		return &obstacle{cause: "the spec cannot be applied", remedy: "fix what the condition Stalled reports"}
	case v.CannotRestart != "":
		return &obstacle{cause: "it could not start again", remedy: v.CannotRestart}
	case damaged >= 0:
		other := s.Validators[damaged]
		return routine(other.Name+" has lost its key or its volume claim", cmp.Or(other.VolumeLoss, other.CannotRestart))
	case s.lacksAuthorityToStop(v):
		return &obstacle{cause: noAuthority}
	case s.HasTest:
		return &obstacle{cause: "a PosTest is running", remedy: "wait for its end, or delete it"}
	case v.IsLeaving: // the spec no longer says whether it is an archive, and its volume may have to be retained
		return routine("it is still leaving the network", "complete or revert that change")
	}

	return nil
}

// checkStatus requires the knowledge on which the other checks rely.
func (c moveCheck) checkStatus(v Validator) *obstacle {
	s := c.state
	r, isListed := NewReplacement(s.Stored, v.Name)
	if s.Chain == nil || !isListed || r.checkNetwork() != nil || IsStale(s.Stored, s.Time) {
		return routine("the operator lacks a current status of the nodes", adviseOnNodes(s, c.policy))
	}

	return nil
}

// checkSuccessor requires a place for the next pod.
func (c moveCheck) checkSuccessor(v Validator) *obstacle {
	s, p := c.state, v.Placement

	// A pod that is not scheduled gets the desired template at once, unless that is in doubt: see Rollout.needsNoTurn.
	keepsTemplate := isTemplateInDoubt(s.Validators, s.minReady())

	switch {
	case p.Volume == hosts.UnknownVolume:
		return &obstacle{cause: "its PersistentVolume cannot be read", remedy: "let the operator get PersistentVolumes"}
	case p.Host.Admits(p.Pod.Tolerations):
		return &obstacle{
			cause:  "its pod tolerates the drain, and could return to the host",
			remedy: adviseUncordon(v.host()) + ", and remove that toleration before the next drain",
		}
	case !v.Successor.FitsWithDesiredTemplate, keepsTemplate && !v.Successor.Fits:
		return &obstacle{cause: v.Successor.Obstacle, remedy: v.Successor.Remedy, isRoutine: v.Successor.FitsWithDesiredTemplate}
	}

	return nil
}

// checkProcess requires that the old process ends before the new one starts.
func (c moveCheck) checkProcess(v Validator) *obstacle {
	p := v.Placement
	remedy := fmt.Sprintf(`make sure that it has ended, and run "kubectl posnet replace -n %s %s --host %s"`,
		p.Pod.Namespace, p.Pod.Network, v.host())

	if p.IsProcessEndCertain() {
		return nil
	}
	return &obstacle{cause: "its process could outlive its pod", remedy: remedy, isRoutine: p.Host.Health == hosts.Ready && !v.IsStopped}
}

// checkTurn requires that the earlier moves are complete. Then the network has all its copies again.
func (c moveCheck) checkTurn(v Validator) *obstacle {
	restoring := names(c.state.Validators, func(other Validator) bool {
		hasMoved := slices.Contains(c.underWay, other.Name) || (other.HasNewVolume && !other.Placement.MustLeave())
		isComplete := c.isUp(other) && !other.Backfill.IsActive()

		return other.Name != v.Name && hasMoved && !isComplete && !c.isKeptAway(other)
	})
	if len(restoring) == 0 {
		return nil
	}

	return routine(strings.Join(restoring, ", ")+" must first fetch the chain", adviseOnNodes(c.state, c.policy))
}

// isKeptAway reports whether a fault keeps a node from voting with a quorum.
func (c moveCheck) isKeptAway(v Validator) bool {
	s := c.state
	if s.VotingGroups == nil {
		return false
	}

	groups := s.VotingGroups("")
	own, votes := groups[v.Name]
	return !votes || !c.forecast.keepsQuorum(s.Validators, func(other Validator) bool { return groups[other.Name] == own })
}

// checkQuorum requires that the chain continues without the node. Otherwise it would vote again at heights that it has signed.
func (c moveCheck) checkQuorum(v Validator) *obstacle {
	s := c.state
	isOther := func(other Validator) bool { return other.Name != v.Name }
	isLeft := func(other Validator) bool { return isOther(other) && c.isUp(other) }

	switch {
	case !c.forecast.keepsQuorum(s.Validators, isOther):
		return routine("the chain needs its votes until the stakes have settled", adviseMining(c.policy, blocksUntilSettled(s)))
	case !c.keepsQuorumUnderFaults(v, isOther):
		return &obstacle{cause: "a fault leaves no quorum without it", remedy: adviseOnFaults(c.policy)}
	case !c.keepsQuorumUnderFaults(v, isLeft), s.replacement(v, c.isUp).Risk() != "":
		return routine("too few other validators are online", adviseOnNodes(s, c.policy)+"; "+adviseOnRepair)
	}

	return nil
}

func (c moveCheck) keepsQuorumUnderFaults(without Validator, counts func(Validator) bool) bool {
	s := c.state
	if s.VotingGroups == nil {
		return c.forecast.keepsQuorum(s.Validators, counts)
	}

	groups := s.VotingGroups(without.Name)
	return slices.ContainsFunc(slices.Compact(slices.Sorted(maps.Values(groups))), func(group int) bool {
		return c.forecast.keepsQuorum(s.Validators, func(v Validator) bool { return groups[v.Name] == group && counts(v) })
	})
}

// replacement returns the rules of kubectl posnet replace. The stored status can be older than the poll.
func (s *State) replacement(v Validator, isUp func(Validator) bool) Replacement {
	r, _ := NewReplacement(s.Stored, v.Name)
	r.down = names(s.Validators, func(other Validator) bool { return !isUp(other) })

	return r
}
