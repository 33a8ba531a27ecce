package nettest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// maxCauseBytes has room for about ten facts.
const maxCauseBytes = 1024

// explainer states what was observed when a test did not pass. Its methods return "" if they have nothing to state.
type explainer struct{ *view }

// explain returns the facts about an outcome other than Passed, each once.
func (e explainer) explain(o outcome) string {
	text := e.lostNodes()
	for _, fact := range e.facts(o) {
		if !strings.Contains(text, fact) {
			text += "; " + fact
		}
	}
	return printable.Line(strings.TrimPrefix(text, "; "), maxCauseBytes)
}

func (e explainer) facts(o outcome) []string {
	switch {
	case o.check == nil:
		return nil
	case o.failed != nil:
		return e.expressionFacts(*o.failed, o.check.Name == checkAlways)
	case o.verdict == v1alpha1.VerdictError:
		return []string{e.halt()}
	}

	var facts []string
	switch o.check.Name {
	case checkRecovery, testfault.Wipe:
		facts = append(facts, cmp.Or(e.quorum(), e.slowestNode()), e.warning())
		for _, name := range e.nodesIn(v1alpha1.ValidatorJailed) {
			facts = append(facts, e.subjectFacts(name)...)
		}
	case checkLiveness, checkTransfers, checkApply:
		facts = e.waitFacts()
	}

	if cmp.Or(facts...) == "" {
		return []string{o.check.Evidence}
	}
	return facts
}

// lostNodes describes those that have crashed, or are away for no reason of the test.
func (e explainer) lostNodes() string {
	if c := e.check("", checkExits); c.Result == v1alpha1.CheckViolated {
		return c.Evidence
	}

	for _, n := range e.status.Nodes {
		if n.Step == stateUnreachable && pendingEdit(e.status) == nil {
			return n.Name + " does not respond"
		}
	}
	return ""
}

// halt explains why the chain commits no block.
func (e explainer) halt() string { return cmp.Or(e.quorum(), e.rules()) }

func (e explainer) quorum() string {
	total := e.chain().totalWeight()
	needed := quorum.Needed(total)
	if stake := e.connectedStake(nil); stake < needed {
		if current, _ := e.step(); len(current.Cut) > 0 { // such links can still carry a quorum of votes
			return fmt.Sprintf("only %d of %d stake is connected in both directions, and a quorum is %d", stake, total, needed)
		}
		return fmt.Sprintf("no quorum: %d of %d stake is connected, %d is needed", stake, total, needed)
	}

	var silent []string
	for _, row := range e.status.Nodes {
		n := e.Nodes[row.Name]
		if n.Faults != nil && n.Faults.Withhold != nil || n.Status != nil && !n.Status.Voting {
			silent = append(silent, row.Name)
		}
	}
	if stake := e.connectedStake(silent); stake < needed {
		return fmt.Sprintf("no quorum: %d of %d stake votes, %d is needed, and no votes come from %s",
			stake, total, needed, testfault.ListNames(silent))
	}
	return ""
}

// minPause is the shortest pause that is not the usual time between two blocks.
const minPause = time.Second

// rules explains a pause in which all validators are idle, if it is the longest of the step.
func (e explainer) rules() string {
	_, s := e.step()
	pause := e.at.Sub(e.status.Network.BlockTime.Time)
	if pause < max(s.MaxBlockTime.Duration, minPause) {
		return ""
	}
	return e.idleValidators(pause)
}

func (e explainer) idleValidators(pause time.Duration) string {
	cause := ""
	for _, row := range slices.Backward(e.status.Nodes) {
		switch status := e.Nodes[row.Name].Status; {
		case status == nil || row.Stake == 0:
		case row.Step != stateIdle, status.RuleHolds != nil && *status.RuleHolds:
			return ""
		case status.RuleError != "":
			cause = fmt.Sprintf("no validator proposes a block: at %s, %s", row.Name, status.RuleError)
		default:
			cause = fmt.Sprintf(
				"no validator has proposed a block for %s: the builder rule of %s is %q, with %s in its pool",
				formatValue(pause), row.Name, status.BuilderRule, printable.Count(status.PoolSize, "record"))
		}
	}
	return cause
}

// slowestNode describes the node that is furthest behind.
func (e explainer) slowestNode() string {
	if e.slowest == "" {
		return ""
	}
	n := e.row(e.slowest)
	if !n.Responds {
		return n.Name + " does not respond"
	}

	return fmt.Sprintf("%s is %s behind, with %s", n.Name, printable.Count(e.lag, "block"), printable.Count(n.Peers, "peer"))
}

// backlog explains a latency that the previous step has caused.
func (e explainer) backlog() string {
	_, s := e.step()
	if len(e.status.Steps) < 2 || s.Load == nil || s.Load.P99.Duration <= e.Time.Sub(s.RequestTime.Time) {
		return ""
	}

	previous := e.status.Steps[len(e.status.Steps)-2]
	if previous.Load == nil || previous.Load.Waiting <= previous.Load.Committed {
		return ""
	}
	return fmt.Sprintf("step %q left %s of %s waiting, and had no block for %s",
		previous.Name, printable.Count(previous.Load.Waiting, "transfer"), ownLoad, formatValue(previous.MaxBlockTime.Duration))
}

// describeOrders returns the faults and the edit of the step at a time, such as " (stop: dave)".
func (e explainer) describeOrders(at time.Time) string {
	// A step acts at the time of the observation that has ended the previous one.
	i := len(e.status.Steps) - 1
	for i > 0 && at.Before(e.at) && !at.After(e.status.Steps[i].RequestTime.Time) {
		i--
	}
	s := &e.test.steps[i]

	var parts []string
	if i < len(e.status.Steps)-1 {
		parts = append(parts, fmt.Sprintf("in step %q", s.Name))
	}
	for _, f := range s.faults {
		parts = append(parts, f.String())
	}

	if s.Apply != nil && e.status.Steps[i].Generation > 0 {
		parts = append(parts, "apply: "+printable.Line(string(s.Apply.Raw), maxQuoteBytes))
	} else if edit := pendingEdit(e.status); edit != nil && at.Equal(e.at) {
		parts = append(parts, fmt.Sprintf("during the rollout of step %q", edit.Step))
	}

	if len(parts) == 0 {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}
