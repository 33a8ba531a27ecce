package testrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/expression"
)

// findCause explains a violated check in one sentence, by the observed state that is most likely to
// have led to it.
func (u *update) findCause(c *v1alpha1.TestCheck) string {
	switch c.Name {
	case checkAlways:
		current, _ := u.step()
		return u.explainExpression(current.always)
	case checkUntil:
		current, _ := u.step()
		return u.explainExpression(current.until)
	case checkRecovery, checkWipe:
		return cmp.Or(u.explainQuorum(), u.explainLag(), c.Evidence)
	case checkLiveness, checkTransfers, checkApply:
		return cmp.Or(u.explainHalt(), c.Evidence)
	}
	return c.Evidence
}

// explainExpression considers only the causes that affect the variables of an expression.
func (u *update) explainExpression(e *expression.Expression) string {
	cause := u.explainQuorum()
	if uses(e, "equivocations") && u.status.Network.Equivocations > 0 {
		cause = "the test made " + listNames(u.orderedEquivocators()) + " equivocate"
	}
	if penalties := u.describePenalties(); penalties != "" && (uses(e, "stake") || uses(e, stakingVariables...)) {
		cause = cmp.Or(cause, penalties+u.describeFaults())
	}
	if uses(e, "lag", "heights", "onlineStake") {
		cause = cmp.Or(cause, u.explainLag())
	}
	if uses(e, "pool", loadPrefix) {
		cause = cmp.Or(cause, u.explainBacklog(), u.explainRules(), u.describeLoad())
	}
	if uses(e, "height", "blocks", "maxBlockTime", "won") {
		cause = cmp.Or(cause, u.explainRules())
	}
	return cmp.Or(cause, u.describeChain())
}

// explainHalt returns why the chain commits no block; empty: no reason is known.
func (u *update) explainHalt() string { return cmp.Or(u.explainQuorum(), u.explainRules()) }

// quorumOf returns the smallest stake that is more than two thirds of the total.
func quorumOf(total int64) int64 { return 2*total/3 + 1 }

func (u *update) explainQuorum() string {
	total := u.Network.Status.TotalStake
	needed := quorumOf(total)
	if stake := u.connectedStake(nil); stake < needed {
		return fmt.Sprintf("no quorum: %d of %d stake is connected, %d is needed", stake, total, needed)
	}

	var silent []string
	for _, row := range u.status.Nodes {
		n := u.Nodes[row.Name]
		if effectOf(n, checkWithhold) != nil || n.Status != nil && !n.Status.Voting {
			silent = append(silent, row.Name)
		}
	}
	if stake := u.connectedStake(silent); stake < needed {
		return fmt.Sprintf("no quorum: %d of %d stake votes, %d is needed, and no votes come from %s",
			stake, total, needed, listNames(silent))
	}
	return ""
}

// minPause is the shortest pause that polls can tell from the usual time between two blocks.
const minPause = time.Second

// explainRules explains a pause in which all validators are idle, if it is the longest of the step.
func (u *update) explainRules() string {
	_, s := u.step()
	pause := u.Time.Sub(u.status.Network.BlockTime.Time)
	if pause < max(s.MaxBlockTime.Duration, minPause) {
		return ""
	}

	cause := ""
	for _, row := range slices.Backward(u.status.Nodes) {
		switch status := u.Nodes[row.Name].Status; {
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

// explainLag describes the node that is furthest behind.
func (u *update) explainLag() string {
	if u.slowest == "" {
		return ""
	}
	n := u.row(u.slowest)
	if !n.Responds {
		return n.Name + " does not respond"
	}

	return fmt.Sprintf("%s is %s behind, with %s%s",
		n.Name, count(u.lag, "block"), count(n.Peers, "peer"), u.describeFaults())
}

// explainBacklog explains a latency that the previous step has caused.
func (u *update) explainBacklog() string {
	_, s := u.step()
	if len(u.status.Steps) < 2 || s.Load == nil || s.Load.P99.Duration <= u.Time.Sub(s.RequestTime.Time) {
		return ""
	}

	previous := u.status.Steps[len(u.status.Steps)-2]
	if previous.Load == nil || previous.Load.Waiting <= previous.Load.Committed {
		return ""
	}
	return fmt.Sprintf("step %q left %s waiting, and had no block for %s",
		previous.Name, count(previous.Load.Waiting, "transfer"), formatValue(previous.MaxBlockTime.Duration))
}

func (u *update) describeLoad() string {
	_, s := u.step()
	if s.Load == nil {
		return ""
	}
	return fmt.Sprintf("the chain committed %s in %s, up to %s apart, and left %d waiting%s",
		count(s.Load.Committed, "transfer"), count(s.Height-s.FromHeight, "block"),
		formatValue(s.MaxBlockTime.Duration), s.Load.Waiting, u.describeFaults())
}

// describeChain describes a chain that has a quorum.
func (u *update) describeChain() string {
	_, s := u.step()
	text := fmt.Sprintf("the chain has a quorum with %d of %d stake, and committed %s in %s", u.connectedStake(nil),
		u.Network.Status.TotalStake, count(s.Height-s.FromHeight, "block"), formatValue(s.Duration.Duration))

	if len(s.Missed) > 0 {
		text += "; turns were missed by " + listNames(slices.Sorted(maps.Keys(s.Missed)))
	} else if s.MaxRound > 0 {
		text += fmt.Sprintf("; it needed up to %d rounds for a block", s.MaxRound+1)
	}
	return text + u.describeFaults()
}

// describeFaults returns the end of a sentence, such as " (stop: dave)". It is empty without faults.
func (u *update) describeFaults() string {
	current, _ := u.step()
	var parts []string
	for _, f := range current.listFaults() {
		value := listNames(f.validators)
		switch f.field {
		case checkDelay:
			value = current.Delay.By.Duration.String()
		case checkPartition:
			value = fmt.Sprint(current.Partition)
		}
		parts = append(parts, f.field+": "+value)
	}

	if len(parts) == 0 {
		return ""
	}
	return " (" + strings.Join(parts, "; ") + ")"
}

// maxListedNames keeps a sentence readable in a large network.
const maxListedNames = 5

func listNames(names []string) string {
	if more := len(names) - maxListedNames; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListedNames], ", "), more)
	}
	return strings.Join(names, ", ")
}

// count returns a number with its noun, such as "1 block" or "2 blocks".
func count[T int | int64 | uint64](n T, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
