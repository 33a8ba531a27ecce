package testrun

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

// rejoinTimeouts is the number of propose timeouts that a validator without data waits before it votes
// on an idle chain.
const rejoinTimeouts = 10

// evaluate decides the checks of a step that has started. The step passes when all of them held.
func (u *update) evaluate(current *step, s *v1alpha1.TestStepStatus) outcome {
	isConfirmed := u.progress == ""
	if isConfirmed {
		u.observeEffects(current, s)
		if o := u.observeDelegations(current, s); o.verdict != "" {
			return o
		}
	}

	isOver := s.Duration.Duration >= current.For.Duration
	always, o := u.evaluateAlways(current, s, isOver)
	if o.verdict != "" || !isConfirmed { // the faults must be confirmed at the end
		return o
	}
	if o := u.evaluateUntil(current, s, isOver); o.verdict != "" {
		return o
	}

	// An edit may take longer than a step without until. The final check waits for it.
	open := findCheck(u.status, func(c *v1alpha1.TestCheck) bool {
		return c.Step == s.Name && c.Result != v1alpha1.CheckHeld && c.Name != checkAlways && c.Name != checkApply
	})
	switch {
	case open != nil && isOver:
		return u.awaitEffect(open, s.Duration.Duration-current.For.Duration)
	case open != nil, !always.isTrue, current.until == nil && !isOver:
		return outcome{}
	}

	if current.always != nil {
		evidence := fmt.Sprintf("never false in %s; at the end, %s", formatValue(s.Duration.Duration), always.values)
		u.record(u.check(s.Name, checkAlways), v1alpha1.CheckHeld, evidence)
	}
	return outcome{v1alpha1.VerdictPassed, u.describeShortfall(s)}
}

// evaluateAlways returns the value of always, which is true for a step without it.
func (u *update) evaluateAlways(current *step, s *v1alpha1.TestStepStatus, isOver bool) (result, outcome) {
	if current.always == nil {
		return result{isTrue: true}, outcome{}
	}

	c := u.check(s.Name, checkAlways)
	r := u.eval(current.always, s)
	switch {
	case r.err != nil:
		return r, u.giveUp(c, "always: "+r.err.Error())
	case r.missing != "" && isOver:
		return r, u.giveUp(c, fmt.Sprintf("always %q was not checked: %s", current.Always, r.missing))
	case r.missing == "" && !r.isTrue:
		o := u.violate(c, fmt.Sprintf("false at height %d: %s", s.Height, r.values))
		o.message = fmt.Sprintf("always %q is %s", current.Always, o.message)
		return r, o
	}
	return r, outcome{}
}

// evaluateUntil decides until. In a step with an edit, it must be true of the edited network.
func (u *update) evaluateUntil(current *step, s *v1alpha1.TestStepStatus, isOver bool) outcome {
	if current.until == nil {
		return outcome{}
	}
	c := u.check(s.Name, checkUntil)
	if c.Result == v1alpha1.CheckHeld {
		return outcome{}
	}

	limit := current.For.Duration
	if edit := pendingEdit(u.status); edit != nil && current.Apply != nil {
		if isOver {
			return u.failEdit(edit, limit)
		}
		return outcome{}
	}

	if len(current.delegationsLeft(s)) > 0 {
		return outcome{}
	}

	switch r := u.eval(current.until, s); {
	case r.isTrue && u.awaitsMisbehavior(current, isOver): // it says nothing about the fault yet
	case r.isTrue:
		u.record(c, v1alpha1.CheckHeld, fmt.Sprintf("true after %s: %s", formatValue(s.Duration.Duration), r.values))
	case !isOver:
	case r.err != nil:
		return u.giveUp(c, "until: "+r.err.Error())
	case r.missing != "":
		return u.giveUp(c, fmt.Sprintf("until %q was not checked: %s", current.Until, r.missing))
	default:
		o := u.violate(c, fmt.Sprintf("did not become true within %v: at height %d, %s", limit, s.Height, r.values))
		o.message = fmt.Sprintf("until %q %s", current.Until, o.message)
		return o
	}
	return outcome{}
}

// awaitsMisbehavior reports whether a misbehavior of a step has had no effect yet. The other faults act from
// the start of the step. A censored proposal shows in the variables only with the next block, if there is one.
func (u *update) awaitsMisbehavior(current *step, isOver bool) bool {
	return slices.ContainsFunc(current.listFaults(), func(f fault) bool {
		c := u.check(current.Name, f.field)
		if c.Result != v1alpha1.CheckHeld {
			return f.isMisbehavior()
		}
		return f.field == checkCensor && !isOver && u.status.Network.Height <= c.Height
	})
}

// awaitEffect handles a fault whose effect is not complete at the end of its step. Only a wipe gets more
// time: the next step must not wipe the nodes that this one depends on.
func (u *update) awaitEffect(c *v1alpha1.TestCheck, overtime time.Duration) outcome {
	if c.Name != checkWipe {
		return u.giveUp(c, fmt.Sprintf("%s had no effect: %s", c.Name, c.Evidence))
	}

	limit := recoveryTimeout + rejoinTimeouts*u.Network.Spec.Consensus.ProposeTimeout.Duration
	if overtime > limit {
		return u.violate(c,
			fmt.Sprintf("a wiped node was not restored within %v after the step: %s", limit, c.Evidence))
	}
	u.progress = c.Evidence
	return outcome{}
}
