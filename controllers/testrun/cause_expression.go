package testrun

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/expression"
	"github.com/posnet/posnet/internal/testfault"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// maxCauses and maxCauseEvents keep a cause to one sentence.
	maxCauses      = 2
	maxCauseEvents = 3
)

// expressionCause explains a false expression by the events and settings that determine its decisive variables.
type expressionCause struct {
	explainer
	result
	isAlways bool // then a counter has grown too far; otherwise it has usually not grown enough
}

func (c expressionCause) explain() string {
	var causes []string
	for _, input := range expression.DecisiveInputs(c.expression, c.known) {
		if cause := c.explainInput(input); !strings.Contains(strings.Join(causes, "; "), cause) {
			causes = append(causes, cause)
		}
	}
	if len(causes) > 0 {
		return strings.Join(causes[:min(len(causes), maxCauses)], "; ")
	}

	last := c.events(func(v1alpha1.TestEvent) bool { return true })
	if last == "" {
		return "no cause is known, and the test has seen no event"
	}
	return "no cause is known; the last events: " + last
}

func (c expressionCause) explainInput(input expression.Input) string {
	switch name := input.Key; input.Variable {
	case "height":
		return cmp.Or(c.standstill(), c.pace()+c.earlierPause())
	case "blocks":
		return cmp.Or(c.standstill(), c.pace())
	case "maxBlockTime", "maxRound":
		return cmp.Or(c.halt(), c.pace())
	case "won", "missed":
		return cmp.Or(c.exclusion(name), c.standstill(), c.turns(name))
	case "onlineStake":
		return c.absences()
	case "lag", "heights":
		return cmp.Or(c.distance(name), c.slowestNode(), c.standstill())
	case "restarts":
		return c.events(func(e v1alpha1.TestEvent) bool { return isAbout(e, name) && isProcess(e) })
	case "equivocations":
		return c.equivocations()
	case "jailed":
		return cmp.Or(c.stateChanges(name, v1alpha1.ValidatorJailed, message.EventJail, message.EventReturn),
			c.standstill(), c.exclusion(name), c.noPenalty(input))
	case "banned":
		return cmp.Or(c.stateChanges(name, v1alpha1.ValidatorBanned, message.EventBan),
			c.standstill(), c.noPenalty(input))
	case "slashed", "burned":
		return cmp.Or(c.penalties(name), c.standstill(), c.noPenalty(input))
	case "stake", "ownStake", "rewards":
		return cmp.Or(c.stakeEvents(name), c.standstill(), c.turns(name))
	case "balance", "delegated", "unbonding":
		return cmp.Or(c.accountEvents(name), c.standstill(), c.funds(name))
	case "fair":
		audit := ptr.Deref(c.Network.Status.Fairness, v1alpha1.Fairness{})
		return fmt.Sprintf("the audit of %s has a p-value of %s", count(audit.Draws, "draw"), audit.PValue)
	}
	return cmp.Or(c.quorum(), c.backlog(), c.rules(), c.throughput()) // of the pool and the load
}

// standstill explains why nothing has changed.
func (c expressionCause) standstill() string {
	if c.isAlways {
		return ""
	}
	return c.halt()
}

func (c expressionCause) events(matches func(v1alpha1.TestEvent) bool) string {
	return describeEvents(c.status.Events, maxCauseEvents, matches)
}

// isAbout reports whether an event concerns a node. All do if the name is empty.
func isAbout(e v1alpha1.TestEvent, node string) bool { return node == "" || e.Node == node }

func isProcess(e v1alpha1.TestEvent) bool {
	return e.Kind == v1alpha1.TestEventStopped || e.Kind == v1alpha1.TestEventStarted
}

// pace describes a chain that commits blocks, with what sets their rate.
func (c expressionCause) pace() string {
	text := fmt.Sprintf("the chain committed %s in %s", count(countBlocks(c.span), "block"),
		formatValue(c.span.Duration.Duration))

	switch noQuorum := c.quorum(); {
	case noQuorum != "":
		text += "; " + noQuorum
	case len(c.span.Missed) > 0:
		text += ", and turns were missed by " + testfault.ListNames(slices.Sorted(maps.Keys(c.span.Missed)))
	case c.span.MaxRound > 0:
		text += fmt.Sprintf(", and needed up to %d rounds for one, with a proposeTimeout of %v",
			c.span.MaxRound+1, c.Network.Spec.Consensus.ProposeTimeout.Duration)
	default:
		text += fmt.Sprintf(", with the builder rule %q and a minBlockInterval of %v", c.Network.Spec.Builder.When,
			ptr.Deref(c.Network.Spec.Consensus.MinBlockInterval, metav1.Duration{}).Duration)
	}
	return text + c.describeFaults()
}

// earlierPause returns the end of a sentence about a step that was slower than this one; empty: there is none.
func (c expressionCause) earlierPause() string {
	slowest := slices.MaxFunc(c.status.Steps, func(a, b v1alpha1.TestStepStatus) int {
		return cmp.Compare(a.MaxBlockTime.Duration, b.MaxBlockTime.Duration)
	})
	if slowest.MaxBlockTime.Duration <= 2*max(c.span.MaxBlockTime.Duration, minPause) {
		return ""
	}
	return fmt.Sprintf("; step %q had no block for %s", slowest.Name, formatValue(slowest.MaxBlockTime.Duration))
}

// distance describes a node that lacks blocks.
func (c expressionCause) distance(name string) string {
	for _, n := range c.status.Nodes {
		if behind := c.Network.Status.Height - n.Height; n.Name == name && behind > 0 {
			return fmt.Sprintf("%s is %s behind%s", name, count(behind, "block"), c.describeFaults())
		}
	}
	return ""
}

// exclusion explains why a validator has had no turn.
func (c expressionCause) exclusion(name string) string {
	if name == "" || c.chain().Weights[name] > 0 && c.chain().Penalties[name] == "" {
		return ""
	}
	return cmp.Or(c.penalties(name), name+" has no effective stake")
}

func (c expressionCause) turns(name string) string {
	if name == "" {
		return c.pace()
	}
	return fmt.Sprintf("%s has %d of %d stake, won %d of %s and missed %d%s", name, c.chain().Weights[name],
		c.chain().totalWeight(), c.span.Won[name], count(countBlocks(c.span), "block"), c.span.Missed[name],
		c.describeFaults())
}

// absences explains the connected stake.
func (c expressionCause) absences() string {
	stake, total := c.connectedStake(nil), c.chain().totalWeight()
	text := cmp.Or(c.quorum(), fmt.Sprintf("%d of %d stake is connected", stake, total))

	var down []string
	for _, n := range c.status.Nodes {
		if !c.isUp(&n) && c.chain().Weights[n.Name] > 0 {
			down = append(down, n.Name)
		}
	}

	switch faults := c.describeFaults(); {
	case len(down) > 0 && pendingEdit(c.status) != nil:
		return text + ", while the edit restarts " + testfault.ListNames(down) + faults
	case len(down) > 0:
		return text + ", without " + testfault.ListNames(down) + faults
	case stake == total && faults == "":
		return "no fault takes stake away"
	default:
		return text + faults
	}
}

func (c expressionCause) equivocations() string {
	ordered := c.orderedEquivocators()
	if len(ordered) == 0 {
		return "no step has ordered a validator to equivocate"
	}
	return "the test made " + testfault.ListNames(ordered) + " equivocate"
}

// stateChanges describes how a validator got into a state, or out of it.
func (c expressionCause) stateChanges(name string, state v1alpha1.ValidatorState, kinds ...message.EventKind) string {
	text := c.events(func(e v1alpha1.TestEvent) bool { return isAbout(e, name) && isKind(e, kinds...) })
	if text == "" && c.chain().Penalties[name] == state {
		return c.penalties(name)
	}
	return text
}

// penalties describes those of a validator, or of all if the name is empty.
func (c expressionCause) penalties(name string) string {
	if text := c.events(func(e v1alpha1.TestEvent) bool { return isAbout(e, name) && isPenalty(e) }); text != "" {
		return text
	}

	// They are from before the test, or the nodes have no events.
	var parts []string
	chain := c.chain()
	for _, n := range c.status.Nodes {
		if name != "" && n.Name != name {
			continue
		}

		switch chain.Penalties[n.Name] {
		case v1alpha1.ValidatorJailed:
			parts = append(parts, "jailed for downtime: "+n.Name)
		case v1alpha1.ValidatorBanned:
			parts = append(parts, "banned for double signing: "+n.Name)
		}
		if lost := chain.Slashed[n.Name]; lost > 0 {
			parts = append(parts, fmt.Sprintf("slashes have burned %s of %s", count(lost, "token"), n.Name))
		}
	}
	return testfault.ListNames(parts)
}

// noPenalty explains why a validator has none.
func (c expressionCause) noPenalty(input expression.Input) string {
	staking := c.Network.Spec.Staking
	switch {
	case staking == nil:
		return ""
	case input.Variable == "banned":
		return "no block has evidence against " + input.Key
	case input.Variable != "jailed":
		return fmt.Sprintf("no slash has burned tokens of %s, and downtime.slashPercent is %d",
			cmp.Or(input.Key, "any validator"), staking.Downtime.SlashPercent)
	}

	pool := c.row(input.Key).Staking
	return fmt.Sprintf("%s has signed %d of %d counted blocks, and a jail takes less than %d%% of %d",
		input.Key, pool.SignedBlocks, pool.CountedBlocks,
		ptr.Deref(staking.Downtime.MinSignedPercent, 0), staking.Downtime.WindowBlocks)
}

func (c expressionCause) stakeEvents(name string) string {
	events := c.events(func(e v1alpha1.TestEvent) bool { return isAbout(e, name) && !isProcess(e) })
	return cmp.Or(events, c.penalties(name))
}

// accountEvents describes those of an account, and the penalties and removals of the validators that it has delegated to.
func (c expressionCause) accountEvents(account string) string {
	validators := map[string]bool{}
	text := c.events(func(e v1alpha1.TestEvent) bool {
		validators[e.Node] = validators[e.Node] || e.Account == account
		return e.Account == account || validators[e.Node] && (isPenalty(e) || isKind(e, message.EventRemoval))
	})

	if staking := c.Network.Spec.Staking; text != "" && staking != nil {
		text += fmt.Sprintf("; an epoch has %d blocks, and unbonding takes %d",
			staking.EpochBlocks, staking.UnbondingBlocks)
	}
	return text
}

func (c expressionCause) funds(account string) string {
	funded := ptr.Deref(c.Network.Spec.Ledger.DevAccounts, v1alpha1.DevAccounts{})
	return fmt.Sprintf("no delegation of %s was seen, so its tokens are those of transfers and of the genesis, "+
		"where ledger.devAccounts.count is %d", account, funded.Count)
}

func (c expressionCause) throughput() string {
	load := c.span.Load
	if load == nil {
		return ""
	}
	return fmt.Sprintf("the chain committed %s in %s, up to %s apart, and left %d waiting%s",
		count(load.Committed, "transfer"), count(countBlocks(c.span), "block"),
		formatValue(c.span.MaxBlockTime.Duration), load.Waiting, c.describeFaults())
}
