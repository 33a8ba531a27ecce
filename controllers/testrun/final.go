package testrun

import (
	"cmp"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
)

// recoveryTimeout limits how long the network may take to recover after the last step, in addition to
// the time that its builder rules wait.
const recoveryTimeout = time.Minute

// evaluateFinal decides the checks of the whole test. It is the only source of a test's verdict Passed.
func (u *update) evaluateFinal(s *v1alpha1.TestStepStatus) outcome {
	if u.progress != "" {
		return outcome{}
	}
	if o := u.awaitTerm(s); o.verdict != "" {
		return o
	}
	if edit := pendingEdit(u.status); edit != nil {
		if limit := u.restartTimeout(); u.waitedSince(s.StartTime.Time) >= limit {
			return u.failEdit(edit, limit)
		}
		u.progress = edit.Evidence
		return outcome{}
	}

	next := forecastBlock(u.Network, u.test.load)
	if next.err != nil {
		return u.violate(u.check("", checkLiveness), "no block can follow: "+next.err.Error())
	}

	since, height := u.lastChange(s)
	u.observeRecovery()
	u.observeLiveness(next, height)
	order := []string{checkRecovery, checkLiveness}
	if u.test.load != nil {
		u.observeTransfers()
		order = []string{checkRecovery, checkTransfers, checkLiveness}
	}
	for _, name := range order {
		if c := u.check("", name); c.Result != v1alpha1.CheckHeld {
			return u.awaitRecovery(c, next, u.waitedSince(since))
		}
	}

	u.holdInvariants()
	if c := findCheck(u.status, func(c *v1alpha1.TestCheck) bool { return c.Result != v1alpha1.CheckHeld }); c != nil {
		return u.giveUp(c, fmt.Sprintf("the check %s was not decided", c.Name))
	}
	return outcome{verdict: v1alpha1.VerdictPassed}
}

// lastChange returns the time and the height from which the network had no faults and its final spec.
func (u *update) lastChange(s *v1alpha1.TestStepStatus) (time.Time, int64) {
	edit := findCheck(u.status, func(c *v1alpha1.TestCheck) bool {
		return c.Name == checkApply && s.StartTime.Before(c.Time)
	})
	if edit != nil {
		return edit.Time.Time, edit.Height
	}
	return s.StartTime.Time, s.FromHeight
}

// awaitRecovery ends the test if a final check has been unknown for too long.
func (u *update) awaitRecovery(c *v1alpha1.TestCheck, next forecast, elapsed time.Duration) outcome {
	limit := recoveryTimeout
	if next.isDue && next.delay > promptBlockTime {
		limit += 2 * next.delay // a transfer can just miss a block
	}

	switch {
	case elapsed < limit:
		u.progress = c.Evidence
		return outcome{}
	case c.Name == checkTransfers && !next.isDue && u.explainRules() != "":
		return u.giveUp(c,
			c.Evidence+", because no builder rule makes a block of this load: change the rule or the rate")
	}
	return u.violate(c, fmt.Sprintf("the network did not recover within %v: %s", limit, c.Evidence))
}

func (u *update) observeRecovery() {
	names := topology.ValidatorNames(&u.Network.Spec)
	issue := ""
	for _, name := range names {
		issue = cmp.Or(issue, u.findNodeIssue(name))
	}
	issue = cmp.Or(issue, u.findJailIssue())

	evidence := fmt.Sprintf("%d of %d nodes are online and have caught up", len(names), len(names))
	if penalties := u.describePenalties(); penalties != "" {
		evidence += "; " + penalties
	}
	u.holdIf(u.check("", checkRecovery), issue == "", cmp.Or(issue, evidence))
}

// observeLiveness requires a block above a height. If the builder rules ask for none soon, it requires
// that the nodes are ready for one.
func (u *update) observeLiveness(next forecast, height int64) {
	c := u.check("", checkLiveness)
	if newest := u.status.Network.Height; newest > height {
		u.record(c, v1alpha1.CheckHeld, fmt.Sprintf("block %d was committed after the last step", newest))
		return
	}
	if next.isPrompt() {
		u.record(c, v1alpha1.CheckUnknown, fmt.Sprintf("block %d is due, but was not committed", height+1))
		return
	}

	issue := u.explainQuorum()
	for _, n := range u.status.Nodes {
		switch status := u.Nodes[n.Name].Status; {
		case status == nil || n.Stake == 0:
		case !topology.IsQuorum(status.OnlineStake, status.TotalStake):
			issue = n.Name + " is not connected to a quorum"
		case n.Step != stateIdle:
			issue = fmt.Sprintf("%s is still in round %d of height %d", n.Name, n.Round, n.Height+1)
		}
	}

	evidence := "a quorum is connected and idle, and no builder rule asks for a block soon"
	if never := next.explainNever(); never != "" {
		evidence = "a quorum is connected and idle, but " + never
	}
	u.holdIf(c, issue == "", cmp.Or(issue, evidence))
}
