package converge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/archive"
	"github.com/posnet/posnet/node/health/catchup"
)

// MaxPollAge is the age above which a poll says nothing about the nodes. The operator polls every five seconds, and
// a node that hangs delays a poll by two.
const MaxPollAge = 15 * time.Second

// Memory is what the loop remembers of a network between steps. The zero value is ready for use. Losing it, as in a
// restart of the operator, is safe.
type Memory struct {
	restart     lastRestart
	endingPods  endingPods
	changedPods endingPods // those of endingPods that no user or eviction has ended
	quorumTimer quorumTimer
	maintenance maintenanceMemory
	records     recordMemory
	idle        idleTimer
	waits       waitMemory
	moves       moveMemory
	removals    removalMemory
	drains      drainTimer
	replays     catchup.Watch
}

// Actions are what a driver does after a step. Each step repeats those that are still needed.
type Actions struct {
	// Hold leaves all pods and their objects as they are.
	Hold bool
	// Budget limits evictions; nil: it stays as it is. It must be in force before Records are submitted.
	Budget *Budget
	// Release are the validators whose pods may now run the desired template. At most one of them may vote and has to
	// restart. See Holds for the others.
	Release []string
	// Trial are the validators whose StatefulSets may replace their pods: see trial.go.
	Trial []string
	// ChainPausedBy is the validator in Release that the quorum needs; empty: none.
	ChainPausedBy string
	// Delete are the validators whose pods must be deleted: they are offline with an earlier template. With the
	// feature gate MaxUnavailableStatefulSet, a StatefulSet replaces available pods only.
	Delete []string
	// Move has at most one node, whose volume claim must be deleted, and then its pod.
	Move []string
	// DelayClaim are the nodes whose missing volume claims must not be created yet.
	DelayClaim []string
	// Stop are the validators that must have no pod.
	Stop []string
	// Ending are the nodes whose pods a restart or a move has ended, or is about to. The view may not show that yet.
	Ending []string
	// Remove are the validators that have left spec and chain. Their nodes are not needed any more.
	Remove []string
	// RemovedBlocks has those that leave the network with the nodes of Remove. Each gap is returned once.
	RemovedBlocks archive.Verdict
	// Records are the stake records to submit, in this order.
	Records []topology.StakeChange

	Blockers []conditions.Issue  // why the network does not reach its spec, most severe first
	Progress []string            // changes that need no intervention, a clause each
	Warnings []stakeplan.Warning // each is returned once

	BlockedDrains []conditions.Issue // the overdue waits of drains
	Risks         []conditions.Issue // the volumes that a drain can destroy

	IsRollingOut bool // a pod lacks the desired template
	Recheck      bool // the next step can differ although nothing else changes

	restarting  []string // validators that are about to be offline, whatever the poll shows
	causes      []string // the issues of validators that Blockers cover, as State has them
	need        need     // of the changes in Progress
	rewrite     string   // see RolloutStep
	isReplaying bool     // a node has caught up since the last step, so the time limits begin again
	updatesAll  bool     // no pod is meant to run, so that each StatefulSet may get the desired template

	heldRemovals []string // the nodes that leave, and stay only until others have their blocks

	drainWaits []drainWait
	dueMove    string   // the node that nothing keeps from moving; empty: none
	moving     []string // nodes whose pods lack a host as a normal part of a move
}

// Holds reports whether the StatefulSet of a validator must keep its template.
func (a *Actions) Holds(v Validator) bool {
	return !v.IsNew && !a.updatesAll && v.Name != a.rewrite && !slices.Contains(a.Release, v.Name)
}

// IsAtRest reports whether all pods have the desired template, and the step asks for nothing but its budget.
func (a *Actions) IsAtRest() bool {
	affected := slices.Concat(a.Release, a.Trial, a.Delete, a.Move, a.Stop, a.Remove)
	isPending := a.Hold || a.IsRollingOut || len(a.Records)+len(a.Blockers)+len(a.Progress)+len(a.Risks) > 0

	return len(affected) == 0 && !isPending
}

// Hibernates reports whether the nodes are stopped or stopping on purpose. A hibernation can be blocked, and a network
// that resumes has no nodes until its first pod.
func (a *Actions) Hibernates(spec *v1alpha1.PosNetworkSpec, before v1alpha1.Phase, hasPods bool) bool {
	if hasPods {
		return spec.Hibernate && !spec.Paused && len(a.Stop) > 0
	}

	return spec.Hibernate || before == v1alpha1.PhaseHibernated
}

// WithholdStakeChanges is for a driver that could not put the budget in force. It leaves the records of settings,
// and also withdraws a move.
func (a *Actions) WithholdStakeChanges() {
	a.Records = slices.DeleteFunc(slices.Clone(a.Records), movesStake)
	a.Move = nil
}

func (a *Actions) removes(v Validator) bool { return slices.Contains(a.Remove, v.Name) }

func (a *Actions) block(reason, message string) {
	if message != "" {
		a.Blockers = append(a.Blockers, conditions.Issue{Reason: reason, Message: message})
	}
}

// blockOnce adds the issue of a validator, unless a blocker has that cause already.
func (a *Actions) blockOnce(issue conditions.Issue) {
	if !slices.Contains(a.causes, issue.Message) {
		a.Blockers = append(a.Blockers, issue)
		a.causes = append(a.causes, issue.Message)
	}
}

func (a *Actions) report(clause string) {
	if clause != "" {
		a.Progress = append(a.Progress, clause)
	}
}

func (a *Actions) reportNames(what string, validators []string) {
	if len(validators) > 0 {
		a.report(what + ": " + strings.Join(validators, ", "))
	}
}

// Step returns the next actions for a network. If its spec is paused, there are no records, and a driver applies
// only the budget. The rest says what is pending.
func Step(s State, m *Memory, p Policy) Actions {
	var a Actions
	if s.PollTime.IsZero() && slices.ContainsFunc(s.Validators, func(v Validator) bool { return !v.IsNew }) {
		a.Hold = true // the first poll triggers another step
		return a
	}

	if s.IsFrozen { // these get no pod
		s.Validators = slices.DeleteFunc(slices.Clone(s.Validators), func(v Validator) bool { return v.IsNew })
	}

	a.isReplaying = m.replays.Observe(s.heights())
	m.records.update(&s)
	isIdle, isTiming := m.idle.update(&s, m.records.isInFlight() || s.Submissions.MayLackEarlier)
	a.Recheck = isTiming || m.records.isInFlight()

	forecast := newForecast(&s, &m.records, isIdle)
	if len(s.Validators) > 0 {
		a.Budget = newBudget(&s, forecast) // with the pods that are removed, which Kubernetes counts until they end
	}

	// Removals come first. Otherwise two nodes could leave in one step, each because the other has its blocks.
	a.Remove = m.removals.release(&s, m.records.departed(&s), &a)
	moves := planMoves(&s, forecast, &a)
	if a.Budget != nil && !moves.arePending() {
		planDrains(&s, forecast, &a)
	}
	for _, v := range moves.lastCopies {
		a.Budget.holdLastCopy(v)
	}

	a.Recheck = a.Recheck || len(m.records.goneAt) > len(a.Remove) && s.hasQuorum()
	s.Validators = slices.DeleteFunc(slices.Clone(s.Validators), a.removes)
	if len(a.Remove) > 0 {
		forecast = newForecast(&s, &m.records, isIdle)
	}

	reportStartAndStop(&s, &a)
	if s.Time.Sub(s.PollTime) > MaxPollAge { // after the budget, which must not change just because polls are late
		forgetPoll(&s)
	}

	a.moving = m.moves.update(&s, &a)
	a.reportNames("starting with an empty volume", names(s.find(a.moving), func(v Validator) bool { return !v.Placement.MustLeave() }))
	check := moveCheck{state: &s, forecast: forecast, policy: p, isUp: m.isUp, underWay: a.moving}

	switch {
	case s.IsFrozen:
		a.Hold = true
		check.reportObstacles(moves.queue, &a)
	case s.Spec.Hibernate:
		excused := m.maintenance.hibernate(&s, &a)
		suspendTrials(&s, &a)
		check.reportObstacles(moves.queue, &a) // a paused network keeps its pods
		m.records.submit(&s, excused, &a)
	default:
		excused := rollOut(m, moves, check, &a)
		continueTrials(&s, &a)
		m.records.submit(&s, excused, &a)
		a.Stop = names(s.Validators, func(v Validator) bool { return v.IsStopped && !v.isIrreplaceable() })
		moves.restrictStops(&a)
	}
	moves.restrictBudget(p, &a)

	completeReport(&s, m, p, &a)
	return a
}

// completeReport adds what the decisions of a step leave to say.
func completeReport(s *State, m *Memory, p Policy, a *Actions) {
	if s.Spec.Paused { // nothing is attempted, so a blocked change is only pending
		for _, b := range a.Blockers {
			a.report(b.Message)
		}
		a.Blockers, a.causes = nil, nil
		a.reportNames("removing", a.Remove)
	}

	m.drains.report(s, a)
	reportFailures(s, a)
	reportVolumeLosses(s, a)
	if s.AwaitsChain && len(a.Progress) == 0 {
		a.report("waiting for a node that is online to confirm the stakes")
		a.await(needsNodes)
	}
	m.waits.addRemedy(s, p, a)
}

func forgetPoll(s *State) {
	for i := range s.Validators {
		v := &s.Validators[i]
		v.CountsForQuorum = false
		v.Unknown = v.Pod != PodNone
	}
}

// rollOut plans the next restart or move, and returns whose absences must not count.
func rollOut(m *Memory, moves *moves, check moveCheck, a *Actions) stakeplan.Maintenance {
	s, p := check.state, check.policy
	isIntervalLong := m.waits.isIntervalLong(s)
	if isIntervalLong && p.QuickRestarts {
		waiveFirstVotes(s)
	}

	step := Rollout{
		Validators: s.Validators, Forecast: check.forecast, AllowQuorumLoss: s.allowsQuorumLoss(), MinReady: s.minReady(), Policy: p,
		previous: m.restart.pending(s), ending: m.endingPods, holders: moves.holders(), moving: check.underWay,
	}.Next()

	if s.Chain == nil && step.restart.mayVote() && !p.QuickRestarts { // the forecast is a guess
		step.wait("waiting for a node to report the stakes")
		step.need = needsNodes
	}
	awaitsRestart := m.restart.name != "" && !slices.Contains(check.underWay, m.restart.name) && step.need == needsNothing
	if awaitsRestart && s.HasFaults {
		step.need = needsFaultEnd // a partition can keep the node from catching up
	}
	m.quorumTimer.limit(&step, s, isIntervalLong)
	s.requireAuthority(&step)
	if step.restart.mayVote() && s.Postpone != nil {
		if reason, mustWait := s.Postpone(); mustWait {
			step.wait(reason)
		}
	}

	canWait := step.restart.mayVote() && !m.endingPods.has(step.restart)
	m.moves.schedule(check.reportObstacles(moves.queue, a), check, &step, len(step.Release) > 0 && !canWait, a)
	excused := m.maintenance.excuse(s, &step, m.isEnding, a)
	if len(step.move) > 0 {
		m.moves.begin(step.restart, s, a)
	}

	if step.restart.mayVote() && !s.Spec.Paused {
		m.restart.record(step.restart, s.Time, p)
	}
	m.endingPods.update(s, slices.Concat(step.Release, step.Delete), step.move)
	outdated := names(s.find(step.Delete), func(v Validator) bool { return v.IsPodHeld }) // Delete also has pods that others delete
	m.changedPods.update(s, slices.Concat(step.Release, outdated), step.move)

	a.restarting = names(s.Validators, m.isEnding)
	a.Ending = names(s.Validators, m.changedPods.has)
	a.Release = step.Release
	a.ChainPausedBy = step.ChainPausedBy
	a.Delete = step.Delete
	a.rewrite = step.rewrite
	a.IsRollingOut = step.Progress != ""
	a.block(conditions.ReasonRolloutBlocked, step.BlockedReason)
	a.causes = append(a.causes, step.causes...)
	if step.BlockedReason == "" {
		a.report(step.Progress)
		a.report(step.Waiting)
		a.await(step.need)
	}

	return excused
}

// isUp reports whether a validator votes, and is not about to stop.
func (m *Memory) isUp(v Validator) bool {
	return v.CountsForQuorum && v.PodReady && !v.IsStopped && !m.isEnding(v) && v.Name != m.restart.name
}

// isEnding reports whether a validator is about to be offline, whatever the poll shows.
func (m *Memory) isEnding(v Validator) bool {
	return (v.Applied && v.Pod != PodCurrent) || m.endingPods.has(v)
}

// waiveFirstVotes lets a rollout continue as on an idle chain. A validator that is known to be silent still holds it up.
func waiveFirstVotes(s *State) {
	for i, v := range s.Validators {
		if v.owesFirstVote() {
			s.Validators[i].IsUnheard = false
		}
	}
}

func reportStartAndStop(s *State, a *Actions) {
	if s.Spec.Hibernate {
		a.reportNames("stopping", names(s.Validators, func(v Validator) bool { return v.Pod != PodNone }))
	} else if s.IsStarting {
		a.reportNames("starting", names(s.Validators, func(v Validator) bool { return !v.CountsForQuorum }))
	}
}

// reportFailures adds the pods that do not start, unless a blocker has named the cause.
func reportFailures(s *State, a *Actions) {
	failing := slices.DeleteFunc(slices.Clone(s.Validators), func(v Validator) bool {
		return v.Failure.Message == "" || a.Expects(v.Name, v.Failure)
	})
	if i := slices.IndexFunc(failing, func(v Validator) bool { return v.FailureMayEnd }); i >= 0 {
		a.Progress = slices.Insert(a.Progress, 0, failing[i].Failure.Message) // the condition Degraded lists the others
	}

	for _, v := range failing {
		isReplaced := v.isFailureOutdated() && !a.Hold && !s.Spec.Paused
		if !v.FailureMayEnd && !isReplaced {
			a.blockOnce(v.Failure)
		}
	}
}

// failsWithTemplate reports whether the pod does not start with the desired template, and waiting will not help.
func (v Validator) failsWithTemplate() bool {
	return v.isStuck() && !v.FailureMayEnd && !v.isFailureOutdated() && !v.lacksHost() && !v.Placement.AwaitsHost()
}

// templateFailures returns the issues that block a rollout while it waits for validators.
func templateFailures(updating []Validator) (causes []string) {
	for _, v := range updating {
		if v.failsWithTemplate() {
			causes = append(causes, v.Failure.Message)
		}
	}

	return causes
}

// podDeletionDelay is how long a claim may be deleted without its pod before that is reported. kubectl posnet replace
// deletes one after the other.
const podDeletionDelay = 5 * time.Second

func reportVolumeLosses(s *State, a *Actions) {
	for _, v := range s.Validators {
		switch {
		case v.VolumeLoss == "", slices.Contains(a.causes, v.VolumeLoss):
		case v.Name == a.dueMove: // an earlier operator has ended between the two deletions, and this one completes the move
		case s.Time.Sub(v.VolumeDeletedAt) < podDeletionDelay:
			a.Recheck = true
		default:
			a.block(conditions.ReasonVolumeDeleted, v.VolumeLoss)
		}
	}
}

// refuseStop explains why an irreplaceable pod keeps running. The cause is the issue that the message covers.
func refuseStop(v Validator, verb string) (message, cause string) {
	if v.VolumeLoss != "" {
		return fmt.Sprintf("%s is not %s, because it would lose its volume: %s", v.Name, verb, v.VolumeLoss), v.VolumeLoss
	}

	return fmt.Sprintf("%s is not %s, because it could not start again: %s", v.Name, verb, v.CannotRestart), v.CannotRestart
}
