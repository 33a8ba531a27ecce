package nettest

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// maxQuoteBytes limits a sentence of a node, or an edit, in a cause.
const maxQuoteBytes = 160

// waitFacts returns what the network says that it waits for.
func (e explainer) waitFacts() []string {
	facts := []string{cmp.Or(e.halt(), voteWatch(e).describeSilent(), e.slowestNode(), e.warning())}
	if e.Staking != nil {
		facts = append(facts, printable.Line(nodestatus.ExplainAwaited(e.Staking.Awaited), maxQuoteBytes))
	}
	return facts
}

// warning quotes the first node that has one. Events report penalties.
func (e explainer) warning() string {
	for _, n := range e.status.Nodes {
		if s := e.Nodes[n.Name].Status; s != nil && e.chain().Penalties[n.Name] == "" {
			if text := cmp.Or(s.Warning, s.NotReadyReason, s.RuleError); text != "" {
				return n.Name + " reports: " + printable.Line(text, maxQuoteBytes)
			}
		}
	}
	return ""
}

// subjectFacts returns what the tokens of a validator or an account wait for.
func (e explainer) subjectFacts(name string) (facts []string) {
	for _, d := range e.Ledger.Accounts[name].Delegations {
		if waiting := d.Pending + d.Exiting; waiting > 0 {
			facts = append(facts, e.describePending(name, waiting))
		}
		if len(d.Unbonding) > 0 {
			first := d.Unbonding[0]
			facts = append(facts, fmt.Sprintf("%s gets %s back at height %d", name, printable.Count(first.Amount, "token"), first.Due))
		}
	}

	switch pool := delegator(e).findPool(name); {
	case pool == nil:
	case pool.OwnStake+pool.DelegatedStake == 0 && pool.Slashed > 0:
		facts = append(facts, fmt.Sprintf("the pool of %s is empty after slashes of %s", name, printable.Count(pool.Slashed, "token")))
	case e.chain().Penalties[name] == v1alpha1.ValidatorJailed:
		facts = append(facts, fmt.Sprintf("%s is jailed until height %d", name, pool.JailedUntil))
	case e.chain().Penalties[name] == v1alpha1.ValidatorBanned:
		facts = append(facts, "banned for double signing: "+name)
	case pool.PendingStake+pool.ExitingStake > 0:
		facts = append(facts, e.describePending(name, pool.PendingStake+pool.ExitingStake))
	default:
		facts = append(facts, e.describeUptime(e.row(name)))
	}
	return facts
}

// ruleFacts returns the settings and waiting periods behind the inputs of an expression that are about one subject.
func (e explainer) ruleFacts(r result, subject string, isAlways bool) (facts []string) {
	hasOutage := slices.ContainsFunc(e.test.steps[:len(e.status.Steps)], func(s step) bool {
		return slices.ContainsFunc(s.faults, func(f testfault.Fault) bool {
			return f.Field != testfault.Equivocate && f.Field != testfault.Censor
		})
	})

	for _, input := range expression.DecisiveInputs(r.expression, r.known) {
		if h := inputLog(e).find(input, r.span); h != nil && input.Key == subject {
			facts = append(facts, explainRules(ruleInput{
				Variable: input.Variable, Subject: subject,
				HasChanged: h.Changes > 0, IsAwaited: !isAlways, HasOutage: hasOutage, FromHeight: r.span.FromHeight,
				Spec: &e.Network.Spec, Chain: e.status.Network.Chain, Validators: e.Validators, Staking: e.Staking,
				Pool: delegator(e).findPool(subject), Delegations: e.Ledger.Accounts[subject].Delegations,
			})...)
		}
	}
	return facts
}

func (e explainer) describePending(owner string, tokens uint64) string {
	if e.Staking == nil {
		return ""
	}
	return fmt.Sprintf("a change of %s for %s waits for the end of the epoch, with %s",
		printable.Count(tokens, "token"), owner, nodestatus.FormatEpochEnd(e.Staking.EpochEnd, e.Staking.EpochDelay))
}

func (e explainer) describeUptime(n *v1alpha1.TestedNode) string {
	if n.Staking.SignedBlocks >= n.Staking.CountedBlocks || !testfault.Jails(&e.Network.Spec) {
		return ""
	}
	return fmt.Sprintf("%s has signed %d of %d counted blocks, and downtime.windowBlocks is %d",
		n.Name, n.Staking.SignedBlocks, n.Staking.CountedBlocks, e.Network.Spec.Staking.Downtime.WindowBlocks)
}

// pace returns what the blocks of a span have waited for. It names no setting that a fault may have outweighed.
func (e explainer) pace(s *v1alpha1.TestStepStatus) string {
	current, _ := e.step()
	consensus := &e.Network.Spec.Consensus
	pause := e.at.Sub(e.status.Network.BlockTime.Time)
	mean := s.Duration.Duration / time.Duration(max(1, s.Height-s.FromHeight+1))

	switch shortest := consensus.MinBlockInterval; {
	case len(s.Missed) > 0:
		return "turns were missed by " + testfault.ListNames(slices.Sorted(maps.Keys(s.Missed)))
	case s.MaxRound > 0:
		return fmt.Sprintf("a height took %d rounds, and proposeTimeout is %v", s.MaxRound+1, consensus.ProposeTimeout.Duration)
	case s.Duration.Duration == 0 || len(current.faults) > 0:
	case shortest != nil && max(mean, pause) <= shortest.Duration*5/4: // a commit takes time, too
		return fmt.Sprintf("blocks follow each other at the minBlockInterval of %v", shortest.Duration)
	case s.MaxBlockTime.Duration >= minPause:
		return e.idleValidators(pause)
	}
	return ""
}

// earlierPause describes a step with a much longer pause than the current one.
func (e explainer) earlierPause() string {
	_, s := e.step()
	slowest := slices.MaxFunc(e.status.Steps, func(a, b v1alpha1.TestStepStatus) int {
		return cmp.Compare(a.MaxBlockTime.Duration, b.MaxBlockTime.Duration)
	})

	if slowest.MaxBlockTime.Duration <= 2*max(s.MaxBlockTime.Duration, minPause) {
		return ""
	}
	return fmt.Sprintf("step %q had no block for %s", slowest.Name, formatValue(slowest.MaxBlockTime.Duration))
}

// fullBlock describes the newest block, if it has left records in the pool of its winner for lack of room.
func (e explainer) fullBlock() string {
	if len(e.Network.Status.Winners) == 0 {
		return ""
	}

	w := slices.MaxFunc(e.Network.Status.Winners, func(a, b v1alpha1.Winner) int { return cmp.Compare(a.Height, b.Height) })
	for _, v := range topology.Validators(&e.Network.Spec) {
		s := e.Nodes[v.Name].Status
		if v.Name == w.Validator && w.Records == int64(v.Builder.MaxRecords) && s != nil && s.PoolSize > 0 {
			return fmt.Sprintf("block %d has reached the builder.maxRecords of %d, and %s has %s in its pool",
				w.Height, w.Records, v.Name, printable.Count(s.PoolSize, "record"))
		}
	}
	return ""
}
