package nettest

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// judge goes through the changes of one observation, and evaluates the expressions of the test after each. So a step
// ends, or fails, at the moment at which that happened, however long ago the previous observation was.
type judge struct {
	*recorder
	current *step
	span    *v1alpha1.TestStepStatus // of the current step
	vars    variables

	isReplaying bool    // changes of this observation remain
	wasDue      bool    // until counted at the previous observation, and therefore at all moments since
	passed      outcome // the step has passed at an earlier moment
	overall     result  // the newest value of spec.always with all variables

	decidedAt time.Duration // the duration of the step at its last decision
}

// replay returns the first outcome of the current step; zero: it continues. The history ends at a failure.
func (j *judge) replay(changes []change) outcome {
	j.isReplaying = true
	j.decidedAt = j.span.Duration.Duration

	if j.span.StartTime != nil && j.span.Duration.Duration == 0 { // until can be true from the start
		j.advance(j.span.StartTime.Time)
		if o := j.visit(); o.verdict != "" {
			return o
		}
	}

	for _, c := range changes {
		if o := j.reach(c.time); o.verdict != "" {
			return o
		}

		if c.block != nil && j.watchesPause() { // which is longest just before a block
			if o := j.visit(); o.verdict != "" {
				return o
			}
		}

		j.apply(c)
		if o := j.visit(); o.verdict != "" {
			return o
		}
	}

	j.isReplaying = false
	if o := j.reach(j.Time); o.verdict != "" {
		return o
	}
	if j.vars.hasEvents && reportedHeight(&j.Observation) == j.status.Network.Height {
		j.chain().load(&j.Observation)
	}
	if o := j.decide(); o.verdict != "" {
		return o
	}
	return j.passed
}

// begin evaluates always at the start of the step.
func (j *judge) begin() outcome {
	values := j.vars.of(j.span, true)
	j.trace(values)

	_, o := j.evaluateAlways(j.span.Name, j.current.always, values)
	return o
}

// findGap ends a test that could have missed a jail term, because the driver has read only the newest blocks.
func (j *judge) findGap(changes []change) outcome {
	hasEvents := func(c change) bool { return c.block != nil && c.block.HasEvents }
	if j.vars.hasEvents || !testfault.Jails(&j.Network.Spec) || !slices.ContainsFunc(changes, hasEvents) {
		return outcome{}
	}

	reason := fmt.Sprintf("the events after height %d were not read in time", j.status.Network.Height)
	switch {
	case j.current.always != nil && uses(j.current.always, "jailed", "stake", "largestStake"):
		return j.giveUp(j.check(j.span.Name, checkAlways), reason)
	case j.test.always != nil && uses(j.test.always, "jailed", "stake", "largestStake"):
		return j.giveUp(j.check("", checkAlways), reason)
	}
	return outcome{}
}

func (j *judge) watchesPause() bool {
	return slices.ContainsFunc(j.test.expressions(j.current), func(e *expression.Expression) bool {
		return uses(e, "maxBlockTime", "blockTime")
	})
}

// reach advances to a time, and decides the step if its time is up before that.
func (j *judge) reach(t time.Time) outcome {
	if j.lasts() && j.span.StartTime != nil {
		deadline := j.span.StartTime.Add(j.limit())
		if j.decidedAt < j.limit() && deadline.Before(t) {
			j.advance(deadline)
			if o := j.decide(); o.verdict != "" {
				return o
			}
		}
	}

	j.advance(t)
	return outcome{}
}

// lasts reports whether the current step is one of the spec, and has not passed.
func (j *judge) lasts() bool { return !j.current.isFinal && j.passed.verdict == "" }

func (j *judge) isOver() bool { return j.span.Duration.Duration >= j.limit() }

// limit returns the duration of the step, or the time limit of its until.
func (j *judge) limit() time.Duration { return j.current.For.Duration + j.span.Extension.Duration }

// visit evaluates the expressions between two observations, as far as the history decides them.
func (j *judge) visit() outcome {
	if _, o := j.evaluateOverall(false); o.verdict != "" || !j.lasts() {
		return o
	}

	values := j.vars.of(j.span, false)
	j.trace(values)
	if _, o := j.evaluateAlways(j.span.Name, j.current.always, values); o.verdict != "" {
		return o
	}

	if !j.wasDue || j.isWaiting || j.isOver() || !j.awaitsUntil() {
		return outcome{}
	}
	if r := values.eval(j.current.until); r.isTrue {
		j.holdUntil(r)
		return j.decide()
	}
	return outcome{}
}

// decide evaluates the expressions with the values of the observation too, and ends the step if all its checks held.
// It returns only a failure, because the history continues after a step that has passed.
func (j *judge) decide() outcome {
	j.decidedAt = j.span.Duration.Duration

	var o outcome
	if j.overall, o = j.evaluateOverall(true); j.overall.err != nil {
		return j.giveUpOn(j.check("", checkAlways), j.overall)
	}
	if o.verdict != "" || !j.lasts() {
		return o
	}

	values := j.vars.of(j.span, true)
	j.trace(values)
	always, o := j.evaluateAlways(j.span.Name, j.current.always, values)
	if o.verdict != "" || j.span.StartTime == nil {
		return o
	}
	if always.err != nil || always.missing != "" && j.isOver() {
		return j.giveUpOn(j.check(j.span.Name, checkAlways), always)
	}

	if j.isWaiting { // the faults must be confirmed at the end
		return outcome{}
	}
	if j.isReplaying && (ledgerState{j.view}).isAwaitedBy(j.current) {
		return outcome{}
	}
	if o := j.evaluateUntil(values); o.verdict != "" {
		return o
	}

	switch open := j.findOpenCheck(); {
	case open != nil && j.isOver():
		overtime := min(j.span.Duration.Duration-j.limit(), j.waitedSince(j.span.StartTime.Time))
		return faultWatch{j.view}.awaitEffect(open, overtime)
	case open != nil, !always.isTrue, j.current.until == nil && !j.isOver():
		return outcome{}
	}
	return j.endStep(values, always)
}

// findOpenCheck returns a check that the step waits for. An edit may take longer than a step without until.
func (j *judge) findOpenCheck() *v1alpha1.TestCheck {
	return findCheck(j.status, func(c *v1alpha1.TestCheck) bool {
		isAwaited := c.Name != checkAlways && c.Name != checkAfter && c.Name != checkApply
		return c.Step == j.span.Name && c.Result != v1alpha1.CheckHeld && isAwaited
	})
}

// endStep decides the checks that wait for the end of the step.
func (j *judge) endStep(values values, always result) outcome {
	if j.current.always != nil {
		j.holdAlways(j.check(j.span.Name, checkAlways), j.span, always)
	}

	if j.current.after != nil {
		c := j.check(j.span.Name, checkAfter)
		r := values.eval(j.current.after)
		switch {
		case r.err != nil || r.missing != "":
			return j.giveUpOn(c, r)
		case !r.isTrue:
			return j.fail(c, r, "is ", fmt.Sprintf("false at height %d: %s", j.span.Height, r.values()))
		}
		j.record(c, v1alpha1.CheckHeld, "true at the end: "+r.values())
	}

	loadMeter{j.view}.judgeGenerator(j.span)
	j.passed = outcome{verdict: v1alpha1.VerdictPassed, message: loadMeter{j.view}.describeShortfall(j.span)}
	measurer{j.vars}.endStep()
	j.end(j.span)
	return outcome{}
}

// endOverall decides always of the whole test, which ends now.
func (j *judge) endOverall() outcome {
	whole := j.status.Network.Overall
	switch {
	case whole == nil:
	case j.overall.missing != "":
		return j.giveUpOn(j.check("", checkAlways), j.overall)
	case j.overall.isTrue:
		j.holdAlways(j.check("", checkAlways), whole, j.overall)
	}
	return outcome{}
}

// evaluateOverall is evaluateAlways for that of the whole test.
func (j *judge) evaluateOverall(isPolled bool) (result, outcome) {
	whole := j.status.Network.Overall
	if whole == nil {
		return result{isTrue: true}, outcome{}
	}

	values := j.vars.of(whole, isPolled)
	inputLog{j.view}.observe(values)
	return j.evaluateAlways("", j.test.always, values)
}

// evaluateAlways returns the value of always, which is true if there is none. Only decide ends a test at an error:
// an expression may divide by the blocks of a step.
func (j *judge) evaluateAlways(step string, e *expression.Expression, values values) (result, outcome) {
	if e == nil {
		return result{isTrue: true}, outcome{}
	}

	r := values.eval(e)
	switch {
	case r.isTrue || r.missing != "" || r.err != nil:
		return r, outcome{}
	case (j.isReplaying || j.at.Before(j.Time)) && j.mixesMoments(r):
		r.isTrue = true
		return r, outcome{}
	}

	evidence := fmt.Sprintf("false at height %d: %s", j.status.Network.Height, r.values())
	return r, j.fail(j.check(step, checkAlways), r, "is ", evidence)
}

// mixesMoments reports whether a result rests both on the current moment and on the later observation. They may never
// have had these values together.
func (j *judge) mixesMoments(r result) bool {
	exact := j.vars.of(r.span, false).known
	inputs := expression.DecisiveInputs(r.expression, r.known)
	isExact := func(i expression.Input) bool { return exact[i.Variable] != nil }

	return slices.ContainsFunc(inputs, isExact) &&
		slices.ContainsFunc(inputs, func(i expression.Input) bool { return !isExact(i) })
}

func (j *judge) holdAlways(c *v1alpha1.TestCheck, s *v1alpha1.TestStepStatus, r result) {
	evidence := fmt.Sprintf("never false in %s; at the end, %s", formatValue(s.Duration.Duration), r.values())
	j.record(c, v1alpha1.CheckHeld, evidence)
}

func (j *judge) awaitsUntil() bool {
	return j.current.until != nil && j.check(j.span.Name, checkUntil).Result != v1alpha1.CheckHeld
}

// evaluateUntil decides until. In a step with an edit, it must be true of the edited network.
func (j *judge) evaluateUntil(values values) outcome {
	if !j.awaitsUntil() {
		return outcome{}
	}

	limit := j.current.For.Duration
	if edit := pendingEdit(j.status); edit != nil && j.current.Apply != nil && j.isOver() {
		return editWatch{j.view}.fail(edit, limit)
	}
	if !hasMadeChanges(j.view) {
		return outcome{}
	}

	c := j.check(j.span.Name, checkUntil)
	switch r := values.eval(j.current.until); {
	case r.isTrue && awaitsMisbehavior(j.view, j.isOver()): // it says nothing about the fault yet
	case r.isTrue:
		j.holdUntil(r)
	case !j.isOver():
	case r.err != nil || r.missing != "":
		return j.giveUpOn(c, r)
	default:
		o := j.fail(c, r, "", fmt.Sprintf("did not become true within %v: at height %d, %s", limit, j.span.Height, r.values()))
		o.isTimeout = true
		return o
	}
	return outcome{}
}

func (j *judge) holdUntil(r result) {
	evidence := fmt.Sprintf("true after %s: %s", formatValue(j.span.Duration.Duration), r.values())
	j.record(j.check(j.span.Name, checkUntil), v1alpha1.CheckHeld, evidence)
}

// fail violates the check of an expression. The verb joins it to the evidence in the message.
func (j *judge) fail(c *v1alpha1.TestCheck, r result, verb, evidence string) outcome {
	o := j.violate(c, evidence)
	c.ZeroInputs = r.zeroInputs()

	o.message = fmt.Sprintf("%s %q %s%s", fieldOf(c), r.expression, verb, evidence)
	o.failed = &r
	return o
}

// giveUpOn ends the test because an expression has no value.
func (j *judge) giveUpOn(c *v1alpha1.TestCheck, r result) outcome {
	if r.err != nil {
		return j.giveUp(c, fieldOf(c)+": "+r.err.Error())
	}
	return j.giveUp(c, fmt.Sprintf("%s %q was not checked: %s", fieldOf(c), r.expression, r.missing))
}

func fieldOf(c *v1alpha1.TestCheck) string {
	if c.Step == "" {
		return "spec." + c.Name
	}
	return c.Name
}

// trace records the values of the current step.
func (j *judge) trace(values values) {
	inputLog{j.view}.observe(values)
	if j.Trace != nil {
		j.Trace(Moment{Time: j.at, Height: j.status.Network.Height, Step: j.span.Name, Values: values.known})
	}
}

// isUntilDue reports whether until counts from the last observation on.
func isUntilDue(v *view) bool {
	_, s := v.step()
	isConfirmed := s.StartTime != nil && s.ConfirmTime.Equal(&v.status.Network.Time)
	return isConfirmed && hasMadeChanges(v) && !awaitsMisbehavior(v, false) && faultWatch{v}.findWipedDown() == ""
}

// hasMadeChanges reports whether the edit of the step is rolled out, and its delegations are committed.
func hasMadeChanges(v *view) bool {
	current, s := v.step()
	isEdited := current.Apply == nil || v.check(s.Name, checkApply).Result == v1alpha1.CheckHeld
	return isEdited && len(current.delegationsLeft(s)) == 0
}

// awaitsMisbehavior reports whether a misbehavior of the step has had no effect yet. The other faults act from
// the start of the step. A censored proposal shows in the variables only with the next block, if there is one.
func awaitsMisbehavior(v *view, isOver bool) bool {
	current, _ := v.step()
	return slices.ContainsFunc(current.faults, func(f testfault.Fault) bool {
		c := v.check(current.Name, f.Field)
		if c.Result != v1alpha1.CheckHeld {
			return f.Misbehavior != nil
		}
		return f.Field == testfault.Censor && !isOver && v.status.Network.Height <= c.Height
	})
}
