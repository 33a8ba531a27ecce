package testrun

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testfault"
)

// explainer finds the state of the network that keeps it from working. Its methods return "" if theirs does not.
type explainer struct{ *view }

// explain returns the cause of an outcome other than Passed, in one sentence.
func (e explainer) explain(o outcome) string {
	switch {
	case o.check == nil:
		return ""
	case o.failed != nil:
		return expressionCause{explainer: e, result: *o.failed, isAlways: o.check.Name == checkAlways}.explain()
	case o.verdict == v1alpha1.VerdictError:
		return e.halt()
	}

	switch c := o.check; c.Name {
	case checkRecovery, testfault.Wipe:
		return cmp.Or(e.quorum(), e.slowestNode(), c.Evidence)
	case checkLiveness, checkTransfers, checkApply:
		return cmp.Or(e.halt(), c.Evidence)
	default:
		return c.Evidence
	}
}

// halt explains why the chain commits no block.
func (e explainer) halt() string { return cmp.Or(e.quorum(), e.rules()) }

// quorumOf returns the smallest stake that is more than two thirds of the total.
func quorumOf(total int64) int64 { return 2*total/3 + 1 }

func (e explainer) quorum() string {
	total := e.chain().totalWeight()
	needed := quorumOf(total)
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
		case row.Step != stateIdle:
			return ""
		case status.RuleError != "":
			cause = fmt.Sprintf("no validator proposes a block: at %s, %s", row.Name, status.RuleError)
		default:
			cause = fmt.Sprintf(
				"no validator has proposed a block for %s: the builder rule of %s is %q, with %s in its pool",
				formatValue(pause), row.Name, status.BuilderRule, count(status.PoolSize, "record"))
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

	return fmt.Sprintf("%s is %s behind, with %s%s",
		n.Name, count(e.lag, "block"), count(n.Peers, "peer"), e.describeFaults())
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
	return fmt.Sprintf("step %q left %s waiting, and had no block for %s",
		previous.Name, count(previous.Load.Waiting, "transfer"), formatValue(previous.MaxBlockTime.Duration))
}

// describeFaults returns the end of a sentence, such as " (stop: dave)".
func (e explainer) describeFaults() string {
	current, _ := e.step()

	var parts []string
	for _, f := range current.faults {
		parts = append(parts, f.String())
	}

	if len(parts) == 0 {
		return ""
	}
	return " (" + strings.Join(parts, "; ") + ")"
}

// count returns a number with its noun, such as "1 block" or "2 blocks".
func count[T int | int64 | uint64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
