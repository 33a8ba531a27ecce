package nettest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// recoveryTimeout limits how long the network may take to recover after the last step, in addition to
// the time that its builder rules wait.
const recoveryTimeout = time.Minute

// finalCheck decides the checks of the whole test, after its last step.
type finalCheck struct{ *view }

// evaluate is the only source of a test's verdict Passed.
func (f finalCheck) evaluate(s *v1alpha1.TestStepStatus) outcome {
	if o := f.awaitTerm(s); o.verdict != "" {
		return o
	}
	if edit := pendingEdit(f.status); edit != nil {
		if limit := f.restartTimeout(); f.waitedSince(s.StartTime.Time) >= limit {
			return editWatch(f).fail(edit, limit)
		}
		f.wait(edit.Evidence)
		return outcome{}
	}

	next := forecastBlock(f.Network, f.test.load)
	if next.err != nil {
		return f.violate(f.check("", checkLiveness), "no block can follow: "+next.err.Error())
	}

	since, height := f.lastChange(s)
	f.observeRecovery()
	f.observeLiveness(next, max(height, commandWatch(f).observe()))
	order := []string{checkRecovery, checkLiveness}
	if f.test.load != nil {
		loadMeter(f).observeTransfers()
		order = []string{checkRecovery, checkTransfers, checkLiveness}
	}
	for _, name := range order {
		if c := f.check("", name); c.Result != v1alpha1.CheckHeld {
			return f.awaitRecovery(c, next, f.waitedSince(since))
		}
	}

	if o := commandWatch(f).await(recoveryTimeout + slowBlocks(next)); f.isWaiting {
		f.restartTimeLimits(f.Time) // a check that no longer holds gets its whole time limit
		return o
	}

	invariants(f).hold("")
	return outcome{verdict: v1alpha1.VerdictPassed}
}

// findUndecided keeps a test from passing with a check that has not held.
func (f finalCheck) findUndecided() outcome {
	if c := findCheck(f.status, func(c *v1alpha1.TestCheck) bool { return c.Result != v1alpha1.CheckHeld }); c != nil {
		return f.giveUp(c, fmt.Sprintf("the check %s was not decided", c.Name))
	}
	return outcome{}
}

// lastChange returns the time and the height from which the network had no faults and its final spec.
func (f finalCheck) lastChange(s *v1alpha1.TestStepStatus) (time.Time, int64) {
	edit := findCheck(f.status, func(c *v1alpha1.TestCheck) bool {
		return c.Name == checkApply && s.StartTime.Before(c.Time)
	})
	if edit != nil {
		return edit.Time.Time, edit.Height
	}
	return s.StartTime.Time, s.FromHeight
}

// slowBlocks returns what a slow builder rule adds to a time limit.
func slowBlocks(next forecast) time.Duration {
	if next.isDue && next.delay > promptBlockTime {
		return 2 * next.delay // a transfer can just miss a block
	}
	return 0
}

// awaitRecovery ends the test if a final check has been unknown for too long.
func (f finalCheck) awaitRecovery(c *v1alpha1.TestCheck, next forecast, elapsed time.Duration) outcome {
	limit := recoveryTimeout + slowBlocks(next)

	switch {
	case c.Name == checkLiveness && c.Evidence == printable.Line(next.explainNever(), maxEvidenceBytes):
		return f.giveUp(c, c.Evidence) // a doubt is no evidence, and waiting does not remove it
	case elapsed < limit:
		f.wait(c.Evidence)
		return outcome{}
	case c.Name == checkTransfers && !next.isDue && explainer(f).rules() != "":
		return f.giveUp(c,
			c.Evidence+", because no builder rule makes a block of this load: change the rule or the rate")
	}
	return f.timeOut(c, fmt.Sprintf("the network did not recover within %v: %s", limit, c.Evidence))
}

func (f finalCheck) observeRecovery() {
	names := topology.ValidatorNames(&f.Network.Spec)
	issue := ""
	for _, name := range names {
		issue = cmp.Or(issue, f.findNodeIssue(name))
	}
	if issue == "" {
		issue = f.findJailIssue()
	} else if len(f.nodesIn(v1alpha1.ValidatorJailed)) > 0 {
		issue += "; " + f.findJailIssue() // a brief lag at the last poll must not hide it
	}

	evidence := fmt.Sprintf("%d of %d nodes are online and have caught up", len(names), len(names))
	evidence += "; " + voteWatch(f).summarize()
	if penalties := f.describePenalties(); penalties != "" {
		evidence += "; " + penalties
	}
	f.holdIf(f.check("", checkRecovery), issue == "", cmp.Or(issue, evidence))
}

// observeLiveness requires a block above a height. If the builder rules ask for none soon, it requires
// that the nodes are ready for one.
func (f finalCheck) observeLiveness(next forecast, height int64) {
	c := f.check("", checkLiveness)
	if newest := f.status.Network.Height; newest > height {
		f.record(c, v1alpha1.CheckHeld, fmt.Sprintf("block %d was committed after the last step", newest))
		return
	}
	if next.isPrompt() {
		f.record(c, v1alpha1.CheckUnknown, fmt.Sprintf("block %d is due, but was not committed", height+1))
		return
	}

	issue := explainer(f).quorum()
	for _, n := range f.status.Nodes {
		switch status := f.Nodes[n.Name].Status; {
		case status == nil || n.Stake == 0:
		case !quorum.IsReached(status.OnlineStake, status.TotalStake):
			issue = n.Name + " is not connected to a quorum"
		case n.Step != stateIdle:
			issue = fmt.Sprintf("%s is still in round %d of height %d", n.Name, n.Round, n.Height+1)
		}
	}

	issue = cmp.Or(issue, next.explainNever())
	f.holdIf(c, issue == "", cmp.Or(issue, "a quorum is connected and idle, and no builder rule asks for a block soon"))
}

// findJailIssue describes a validator that has yet to return from jail; empty: there is none.
func (f finalCheck) findJailIssue() string {
	if f.Network.Spec.Staking != nil && f.Staking == nil {
		return "no node has reported which validators are jailed"
	}

	if names := f.nodesIn(v1alpha1.ValidatorJailed); len(names) > 0 {
		return fmt.Sprintf("%s has not returned from jail, which it can from height %d",
			names[0], f.row(names[0]).Staking.JailedUntil)
	}
	return ""
}

const (
	// maxTermWait is how long the final check waits for the end of a jail term or of an epoch.
	maxTermWait = 10 * time.Minute
	// minPaceBlocks is the number of blocks from which it estimates when that will be.
	minPaceBlocks = 10
)

// awaitTerm extends the time limits of the final check while the chain advances to the end of a jail term, or to
// the height from which edited stakes count. It gives up if that is too far away.
func (f finalCheck) awaitTerm(s *v1alpha1.TestStepStatus) outcome {
	seen := f.status.Network
	end := seen.StakeHeight
	c := pendingEdit(f.status)
	what := "the edited stakes count"
	for _, n := range f.status.Nodes {
		if n.Staking.State == v1alpha1.ValidatorJailed && n.Staking.JailedUntil-1 > end {
			end = n.Staking.JailedUntil - 1 // an idle chain stops here until the node sends its record
			c = f.check("", checkRecovery)
			what = n.Name + " can return from jail"
		}
	}
	if c == nil || end <= seen.Height {
		return outcome{}
	}
	f.restartTimeLimits(seen.BlockTime.Time) // so a halt still reaches the limits

	blocks := s.Height - s.FromHeight
	elapsed := seen.BlockTime.Sub(s.StartTime.Time).Seconds()
	if blocks >= minPaceBlocks && elapsed/float64(blocks)*float64(end-s.FromHeight) > maxTermWait.Seconds() {
		return f.giveUp(c, fmt.Sprintf("%s after height %d, which takes more than %v: wait for it in a step with until",
			what, end, maxTermWait))
	}
	return outcome{}
}

// describePenalties names the jailed and banned validators; empty: there are none.
func (f finalCheck) describePenalties() string {
	var parts []string
	if names := f.nodesIn(v1alpha1.ValidatorJailed); len(names) > 0 {
		parts = append(parts, "jailed for downtime: "+testfault.ListNames(names))
	}
	if names := f.nodesIn(v1alpha1.ValidatorBanned); len(names) > 0 {
		parts = append(parts, "banned for double signing: "+testfault.ListNames(names))
	}
	return strings.Join(parts, "; ")
}
