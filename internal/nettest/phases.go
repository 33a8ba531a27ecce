package nettest

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
)

// updateStep advances the current step by one observation.
//
// An observation shows the nodes only as they are now, whereas its history also shows the moments since the previous one.
// All phases change the same status, which so moves from the previous observation to this one. Hence their order:
//
//  1. Observe the nodes. Restarts, lost blocks and progress show only in a comparison with the previous table of nodes,
//     which this phase then replaces.
//  2. Read the history. It takes the round, and the nodes that run at its end, from the new table.
//  3. Measure the load. The replay adds the transfers of each block to these counters, and expressions read them.
//  4. Check the invariants and the orders. The replay can let the step pass, but must not do so after a violation, or while
//     a fault is unconfirmed. It also needs the checks of the faults' effects.
//  5. Replay the history. Only now do the height and the time of the status advance. Until here, they have shown where
//     the history begins, and the lag was measured against that height.
//  6. Decide on the next orders. They come after the replay, because its blocks were built without them. For the same
//     reason, a step that starts now counts none of those blocks.
//  7. Conclude the step, if it has an outcome. That begins the next step, or removes the counters that the other phases need.
//
// An operator of another release may continue the test from any stored status, so each field must keep its meaning.
func (r *run) updateStep() {
	if reason := r.findInterference(); reason != "" {
		r.finishStep(v1alpha1.VerdictError, reason)
		return
	}
	r.ensureBaseline()

	wasDue := isUntilDue(r.view) // describes the previous observation, so it precedes all phases
	processes, nodeFailure := r.observeNodes()
	j, changes := r.readHistory(processes, wasDue)
	earlierCommits := r.measureLoad(j)

	// All of these record their checks, also after a failure. The first outcome ends the step.
	broken := cmp.Or(invariants{r.view}.observe(), nodeFailure)
	o := cmp.Or(broken, r.checkOrders(), j.findGap(changes))

	if o.verdict == "" {
		o = j.replay(changes)
	} else {
		j.applyAll(changes) // the report still needs the blocks and events
	}
	j.finish()
	measurer{j.vars}.revise(earlierCommits)

	if o.verdict == "" {
		o = r.decideOrders(j)
	}
	if o.verdict != "" {
		r.conclude(j, o, broken.verdict == "")
	}
}

// observeNodes updates the table of nodes, and returns the exits and starts of their processes. The outcome ends the test
// if a node has restarted without an order, or has lost blocks.
func (r *run) observeNodes() ([]change, outcome) {
	// These need the table of the previous observation.
	if _, s := r.step(); (faultWatch{r.view}).findWipedDown() != "" {
		s.Extension.Duration = r.Time.Sub(s.StartTime.Time) // the step's time counts from the return of its wiped nodes
	}
	paceWatch{r.view}.observe()
	lostBlocks := invariants{r.view}.findLostBlocks()
	processes, exits := processWatch{r.view}.observe()

	nodeTable{r.view}.update()

	// These need the new table.
	nodeTable{r.view}.recordStakes()
	nodeTable{r.view}.measureLag()
	voteWatch{r.view}.observe()

	return processes, cmp.Or(exits, lostBlocks)
}

// readHistory returns the changes since the previous observation, and a judge that stands before the first of them.
func (r *run) readHistory(processes []change, wasDue bool) (*judge, []change) {
	changes := history{r.view}.changes(processes)

	// A check that is decided before the replay gets the height of the newest block.
	for _, c := range changes {
		if c.block != nil {
			r.ahead = toInt64(c.block.Height)
		}
	}

	current, s := r.step()
	j := &judge{recorder: newRecorder(r.view, changes), current: current, span: s, wasDue: wasDue}
	j.vars = r.prepareVariables(changes)

	return j, changes
}

// prepareVariables takes the state of the chain from the observation, if the blocks cannot tell it.
func (r *run) prepareVariables(changes []change) variables {
	lacksEvents := func(c change) bool { return c.block != nil && !c.block.HasEvents }
	hasEvents := r.ReadsBlocks && !slices.ContainsFunc(changes, lacksEvents)
	if !hasEvents {
		r.chain().load(&r.Observation)
	}
	r.chain().loadRewards(r.Staking)

	return variables{view: r.view, hasEvents: hasEvents}
}

// measureLoad counts the transfers and the use of the uplinks since the previous observation. That can add commits to
// finished steps, so it returns their counts from before, for measurer.revise.
func (r *run) measureLoad(j *judge) (earlierCommits map[int]int64) {
	earlierCommits = measurer{j.vars}.earlierCommits()
	loadMeter{r.view}.measure(&j.sample)
	uplinkMeter{r.view}.measure()
	inFlight{r.view}.countRecords()

	return earlierCommits
}

// checkOrders finds out what has become of the edit, the faults and the delegations that the test has ordered.
func (r *run) checkOrders() outcome {
	editWatch{r.view}.observe()
	if o := (faultWatch{r.view}).confirm(); o.verdict != "" {
		return o
	}

	if _, s := r.step(); s.StartTime == nil || r.isWaiting {
		return outcome{}
	}
	faultWatch{r.view}.observeEffects()
	return cmp.Or(delegator{r.view}.observe(), probeWatch{r.view}.observe())
}

// decideOrders lets a postponed wipe and the faults of spared nodes proceed, and then continues the step.
func (r *run) decideOrders(j *judge) outcome {
	// The review comes first, because the release orders the wipe of a node that was spared.
	if o := (wipeGuard{r.view}).review(); o.verdict != "" {
		return o
	}
	outageGuard{r.view}.release()

	return r.continueStep(j)
}

// continueStep starts the current step when its faults have taken effect, or makes the final check.
func (r *run) continueStep(j *judge) outcome {
	current, s := r.step()
	switch {
	case r.isWaiting:
		return outcome{}
	case s.StartTime == nil:
		r.startStep()
		return j.begin()
	case current.isFinal:
		o := finalCheck{r.view}.evaluate(s)
		if o.verdict == v1alpha1.VerdictPassed {
			return cmp.Or(j.endOverall(), finalCheck{r.view}.findUndecided(), o)
		}
		return o
	}
	return outcome{}
}

// conclude finishes the current step with an outcome. If the invariants hold, a failed test reports that.
func (r *run) conclude(j *judge, o outcome, holdsInvariants bool) {
	if j.span.EndTime == nil { // otherwise it has passed at an earlier moment, and has its measures
		measurer{j.vars}.endStep()
		loadMeter{r.view}.judgeGenerator(j.span)
	}

	// A failure that the host or the load generator explains says nothing about the network.
	o = paceWatch{r.view}.excuse(o)
	o = loadMeter{r.view}.excuseNetwork(o)
	o = loadMeter{r.view}.excuseLateLoad(o)

	if o.verdict != v1alpha1.VerdictPassed {
		r.status.Cause = explainer{r.view}.explain(o)
		if holdsInvariants {
			invariants{r.view}.hold("until the test ended, ")
		}
	}
	r.finishStep(o.verdict, o.message)
}
