package converge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Rollout is the input for the next restart.
type Rollout struct {
	Validators      []Validator
	Forecast        Forecast // of Validators
	AllowQuorumLoss bool
	MinReady        time.Duration // how long the updated pods must be ready before the next restart
	Policy          Policy

	previous string // the validator whose restart may still be under way; empty: none
	ending   endingPods
	holders  []string // see moves.holders
	moving   []string // the validators whose pods a move replaces
}

// RolloutStep is the next step of a rollout. See Actions for its first three fields.
type RolloutStep struct {
	Release       []string
	ChainPausedBy string
	Delete        []string

	Progress      string // empty: there is no rollout
	Waiting       string // what the next restart waits for, if that needs no intervention
	BlockedReason string // why the rollout does not continue, and what to do

	restart Validator // the one in Release whose turn it is; zero: none
	move    []string  // see Actions; restart is then that node, and is not in Release
	rewrite string    // the validator that gets the template without its release; empty: none
	causes  []string  // the issues of validators that BlockedReason covers
	need    need      // what the next restart waits for
}

// Next returns the next step. Some pods are released at once: see needsNoTurn.
// The others follow one at a time, each after the previous one counts again: first those that are offline, then by
// ascending stake. The result is the same until the state changes.
func (r Rollout) Next() RolloutStep {
	var step RolloutStep
	var updating, pending []Validator
	total := 0

	for _, v := range r.Validators {
		if v.IsNew { // it is created with the desired template
			continue
		}
		total++

		switch {
		case !v.Applied:
			pending = append(pending, v)
			if r.needsNoTurn(v) {
				step.Release = append(step.Release, v.Name)
			}
		case r.isUpdating(v):
			updating = append(updating, v)
			if v.Pod == PodOld && !v.CountsForQuorum && !v.isIrreplaceable() {
				step.Delete = append(step.Delete, v.Name)
			}
		}
	}

	if len(pending) == 0 {
		step.Progress = r.restartingMessage(updating)
		return step
	}

	step.Progress = fmt.Sprintf("%d of %d validators have the new %s", total-len(pending), total, r.Policy.Revision)
	switch {
	case len(updating) > 0:
		step.causes = templateFailures(updating)
		step.Progress += "; waiting for " + joinNames(updating)
		step.Progress += r.describeMinReady(updating)
		step.awaitVotes(names(updating, Validator.owesFirstVote))
		step.BlockedReason = r.failureMessage(updating)
		if slices.ContainsFunc(updating, Validator.isUnderFault) {
			step.need = needsFaultEnd
		}
	case len(step.Release) > 0, slices.ContainsFunc(pending, func(v Validator) bool { return v.Pod == PodUnknown }):
	default:
		next := r.nextCandidate(pending)
		r.tryRestart(next, &step)
		if next.IsPodHeld { // after a revert it may run the desired template already, which only Kubernetes can tell
			step.rewrite = next.Name
		}
	}

	return step
}

// needsNoTurn reports whether a pod runs the desired template already, or does not start. Such a pod may yet start with
// a template that has worked, so it keeps that while the desired one is in doubt.
func (r Rollout) needsNoTurn(v Validator) bool {
	if v.Pod == PodCurrent {
		return true
	}

	mayHelp := v.isStuck() && !v.isIrreplaceable() && !v.lacksHost() && !r.holdsDrain(v)

	return mayHelp && (v.IsReleased || !isTemplateInDoubt(r.Validators, r.MinReady))
}

func (r Rollout) holdsDrain(v Validator) bool { return slices.Contains(r.holders, v.Name) }

func (r Rollout) describeMinReady(updating []Validator) string {
	if r.Policy.QuickRestarts || slices.ContainsFunc(updating, func(v Validator) bool { return !v.hasPassed(0) }) {
		return ""
	}

	return fmt.Sprintf(" to be ready for %v", r.MinReady)
}

// isUpdating reports whether a validator with the desired template holds up the next restart.
func (r Rollout) isUpdating(v Validator) bool {
	if r.Policy.QuickRestarts {
		return v.Name == r.previous && !v.IsStopped
	}

	return !v.hasPassed(r.MinReady) && (!v.IsStranded || !v.runsTemplate())
}

// restartingMessage names the validators whose pods do not have the applied template yet.
func (r Rollout) restartingMessage(updating []Validator) string {
	if !r.Policy.QuickRestarts { // a new pod may have other reasons than a rollout, and Degraded reports it
		updating = slices.DeleteFunc(updating, func(v Validator) bool {
			return v.Pod == PodNone || v.Pod == PodCurrent || slices.Contains(r.moving, v.Name)
		})
	}
	if len(updating) == 0 {
		return ""
	}

	return fmt.Sprintf("all validators have the new %s; restarting %s", r.Policy.Revision, joinNames(updating))
}

func (r Rollout) failureMessage(updating []Validator) string {
	var failures []string
	for _, v := range updating {
		if v.failsWithTemplate() {
			failures = append(failures, fmt.Sprintf("%s does not start with the new template: %s", v.Name, v.Failure))
		}
		if v.runsTemplate() && v.neverVotes() {
			failures = append(failures, fmt.Sprintf("%s runs with the new %s, but its peers receive no votes of it", v.Name, r.Policy.Revision))
		}
	}
	if len(failures) == 0 {
		return ""
	}

	return strings.Join(failures, "; ") + ". No other validator is restarted. Correct the spec, or revert the change"
}

func (r Rollout) index(v Validator) int {
	return slices.IndexFunc(r.Validators, func(other Validator) bool { return other.Name == v.Name })
}

// nextCandidate returns the validator to restart next, independent of their order.
func (r Rollout) nextCandidate(pending []Validator) Validator {
	rank := func(v Validator) int {
		switch {
		case v.isIrreplaceable():
			return 7
		case r.ending.has(v): // an outdated view does not show that it is released
			return 0
		case v.mayNotReturn(), r.holdsDrain(v):
			return 6
		case !v.mayVote() && v.IsReleased: // the cause of its failure may be in the new template too
			return 1
		case v.isDispensable():
			return 2
		case r.Forecast.critical[r.index(v)]:
			return 5
		case !v.CountsForQuorum && !v.Unknown:
			return 3
		}
		return 4
	}
	weight := func(v Validator) uint64 { return r.Forecast.weight(r.index(v)) }

	return slices.MinFunc(pending, func(a, b Validator) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(weight(a), weight(b)), strings.Compare(a.Name, b.Name))
	})
}

// tryRestart releases a validator if the others remain a quorum. One that does not vote does not wait for them, but a
// critical one still needs AllowQuorumLoss: it may be about to return.
func (r Rollout) tryRestart(v Validator, step *RolloutStep) {
	i := r.index(v)
	isCritical := r.Forecast.critical[i]
	isOther := func(k int) bool { return k != i }
	isLeft := func(k int) bool {
		isUp := k < len(r.Validators) && r.Validators[k].CountsForQuorum && r.Validators[k].Name != r.previous
		return k != i && (isUp || r.Policy.QuickRestarts)
	}
	left := r.Forecast.shortfall(isLeft)

	switch {
	case v.isIrreplaceable():
		refusal, cause := refuseStop(v, "restarted")
		step.BlockedReason, step.causes = refusal, []string{cause}
	case r.holdsDrain(v):
		step.Waiting = v.Name + " gets it when its pod no longer holds up a drain"
	case v.mayNotReturn():
		step.awaitHost(v)
	case v.Unknown && v.PodReady:
		step.Waiting = "waiting for a response of " + v.Name
	case !r.Forecast.hasStake(i), left == nil && r.Forecast.hasProposer(isLeft), v.isDispensable() && (v.Pod == PodNone || !isCritical):
		step.release(v)
	case r.AllowQuorumLoss && (isCritical || r.Policy.QuickRestarts):
		step.release(v)
		step.ChainPausedBy = v.Name
	case isCritical && r.Forecast.shortfall(isOther) == nil:
		step.BlockedReason = "the new validators cannot propose yet, and no block comes: restarting " + v.Name +
			" would pause the chain. To allow this, set spec.disruption.allowQuorumLoss to true"
	case isCritical:
		step.BlockedReason = v.Name + " has a third of the stake or more: restarting it would pause the chain. " +
			"To allow this, set spec.disruption.allowQuorumLoss to true"
	case r.Forecast.shortfall(isOther) != nil:
		step.need = needsWeights
		step.Waiting = "restarting " + v.Name + " could pause the chain. " +
			"Waiting for jail terms to end and for changes of stake to take effect"
	case left == nil:
		step.need = needsWeights
		step.Waiting = "restarting " + v.Name + " could pause the chain. Waiting until the new validators can propose"
	case slices.Contains(names(r.Validators, Validator.owesFirstVote), r.previous): // its peers have yet to receive a vote
		step.awaitVotes([]string{r.previous})
	default:
		step.need = needsNodes
		step.Waiting = fmt.Sprintf("restarting %s would leave %d of a total stake of %d online; more than two thirds "+
			"are required. Waiting for more validators to be online", v.Name, left.counted, left.total)
	}
}

func (s *RolloutStep) release(v Validator) {
	s.Release = []string{v.Name}
	s.restart = v
}

func (s *RolloutStep) awaitVotes(validators []string) {
	if len(validators) > 0 {
		s.need = needsBlock
		s.Waiting = "no vote of " + strings.Join(validators, ", ") + " has arrived yet"
	}
}

func (s *RolloutStep) awaitHost(v Validator) {
	closure, _ := v.Placement.Closure()

	s.need = needsHost
	s.Waiting = fmt.Sprintf("%s is not restarted, because its host %s %s: %s. With a network disk, you can drain the host instead",
		v.Name, v.host(), closure.State, closure.Remedy)
}

// wait withdraws the restart of this step.
func (s *RolloutStep) wait(reason string) {
	s.Release = nil
	s.move = nil
	s.ChainPausedBy = ""
	s.Waiting = reason
	s.restart = Validator{}
}

func joinNames(validators []Validator) string {
	return strings.Join(names(validators, func(Validator) bool { return true }), ", ")
}
