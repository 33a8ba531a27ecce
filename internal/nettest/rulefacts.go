package nettest

import (
	"fmt"
	"maps"
	"slices"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// This file names the settings and waiting periods of the protocol that explain the value of a variable in
// a network test. The author of a test may never have seen a default, so a cause must state it.

// ruleInput is a variable of a false expression, with the state of the network at that moment.
type ruleInput struct {
	Variable   string // such as "slashed"
	Subject    string // the node or account that the expression looks up in it; empty: none
	HasChanged bool   // during the test
	IsAwaited  bool   // by until or after, whereas always fails at the change itself
	HasOutage  bool   // a step so far has had a fault that can keep a validator from signing
	FromHeight int64  // the newest block before those that the expression counts

	Spec        *v1alpha1.PosNetworkSpec // with defaults
	Chain       *v1alpha1.TestedChain
	Validators  *message.Validators       // nil until a node has reported them
	Pool        *message.StakingValidator // of the subject; nil: it has none
	Staking     *message.Staking          // nil: the network has none, or no node has reported it
	Delegations []message.Delegation      // of the subject
}

// explainRules returns the rules that have kept the variable from changing, or that delay its next change.
func explainRules(in ruleInput) []string {
	var facts []string
	if slices.Contains([]string{"stake", "won", "onlineStake"}, in.Variable) {
		facts = append(facts, in.weightDelay())
	}
	if slices.Contains([]string{"won", "missed", "rewards", "ownStake"}, in.Variable) {
		facts = append(facts, in.firstDraw())
	}
	if in.Spec.Staking != nil {
		facts = append(facts, in.stakingFacts()...)
	}

	return slices.DeleteFunc(facts, func(fact string) bool { return fact == "" })
}

func (in ruleInput) stakingFacts() []string {
	switch in.Variable {
	case "slashed", "burned":
		return []string{in.freeDoubleSign(), in.freeDowntime()}
	case "jailed":
		return []string{in.jailRule(), in.jailTerm()}
	case "stake":
		return []string{in.penaltyDelay(), in.jailTerm(), in.poolEpoch()}
	case "won":
		return []string{in.jailTerm()}
	case "rewards":
		return []string{in.noReward()}
	case "ownStake":
		return []string{in.noReward(), in.freeDoubleSign(), in.freeDowntime()}
	case "delegated":
		return []string{in.delegationEpoch(), in.noReward()}
	case "balance", "unbonding":
		return []string{in.delegationEpoch(), in.unbondingPeriod()}
	}
	return nil
}

// names reports whether the variable is about a validator. One without a subject is about all of them.
func (in ruleInput) names(validator string) bool { return in.Subject == "" || in.Subject == validator }

func (in ruleInput) weightDelay() string {
	for _, name := range slices.Sorted(maps.Keys(in.Chain.WeightChanges)) {
		if name != "" && in.names(name) {
			return fmt.Sprintf("the stake of %s becomes %d with the next block, because a new weight takes %d blocks to count",
				name, in.Chain.Weights[name]+in.Chain.WeightChanges[name], quorum.WeightDelay)
		}
	}
	return ""
}

// firstDraw explains why a new validator had no chance at some or all of the counted heights.
func (in ruleInput) firstDraw() string {
	if in.Validators == nil {
		return ""
	}

	for _, v := range in.Validators.Validators {
		if v.Name == in.Subject && v.DrawFrom > uint64(in.FromHeight)+1 {
			return fmt.Sprintf("%s is a new validator, and takes part in the draw only from height %d, with the chain at height %d",
				v.Name, v.DrawFrom, in.Chain.Height)
		}
	}
	return ""
}

// penaltyDelay covers the time before the chain has decided the new weight.
func (in ruleInput) penaltyDelay() string {
	isPunished := in.Chain.Penalties[in.Subject] != ""
	keepsWeight := in.Chain.Weights[in.Subject] > 0 && in.Chain.WeightChanges[in.Subject] == 0
	if !isPunished || !keepsWeight {
		return ""
	}
	return fmt.Sprintf("a punished validator keeps its stake for %d blocks, or while the chain would halt without it",
		quorum.WeightDelay+1)
}

func (in ruleInput) freeDoubleSign() string {
	percent := ptr.Deref(in.Spec.Staking.DoubleSign.SlashPercent, 0)
	for name, penalty := range in.Chain.Penalties {
		if percent == 0 && penalty == v1alpha1.ValidatorBanned && in.names(name) {
			return "double signing burns nothing, because " + doubleSignSlash.is(0)
		}
	}
	return ""
}

func (in ruleInput) freeDowntime() string {
	downtime := in.Spec.Staking.Downtime
	switch {
	case in.HasChanged || !in.HasOutage:
		return ""
	case downtime.SlashPercent == 0:
		return "downtime burns nothing, because " + downtimeSlash.is(0)
	}
	return in.jailRule()
}

// jailRule explains why an outage has, or has not, led to jail.
func (in ruleInput) jailRule() string {
	downtime := in.Spec.Staking.Downtime
	percent := int64(ptr.Deref(downtime.MinSignedPercent, 0))
	switch {
	case !in.HasOutage:
		return ""
	case percent == 0:
		return "no validator is jailed, because " + minSigned.is(0)
	}
	return fmt.Sprintf("jail takes a full window in which a validator signs less than %d%% of the blocks, and %s",
		percent, windowBlocks.is(downtime.WindowBlocks))
}

// jailTerm explains why a validator has not returned yet, or has returned already.
func (in ruleInput) jailTerm() string {
	isJailed := in.Chain.Penalties[in.Subject] == v1alpha1.ValidatorJailed
	isLate := isJailed && in.IsAwaited
	hasReturned := !isJailed && in.Variable == "jailed" && in.HasChanged
	if !isLate && !hasReturned {
		return ""
	}
	return jailBlocks.is(in.Spec.Staking.Downtime.JailBlocks)
}

func (in ruleInput) poolEpoch() string {
	if in.Pool == nil || in.Pool.State != message.ValidatorActive {
		return ""
	}

	epoch := epochBlocks.is(in.Spec.Staking.EpochBlocks)
	hasNewRewards := in.Pool.Rewards > 0 && in.Pool.OwnStake+in.Pool.DelegatedStake > in.Pool.NextStake
	switch {
	case in.Pool.PendingStake+in.Pool.ExitingStake > 0:
		return epoch
	case hasNewRewards && !in.HasChanged:
		return fmt.Sprintf("rewards count as stake after the epoch ends with %s, and %s",
			nodestatus.FormatEpochEnd(in.Staking.EpochEnd, in.Staking.EpochDelay), epoch)
	}
	return ""
}

func (in ruleInput) delegationEpoch() string {
	if !slices.ContainsFunc(in.Delegations, func(d message.Delegation) bool { return d.Pending+d.Exiting > 0 }) {
		return ""
	}
	return epochBlocks.is(in.Spec.Staking.EpochBlocks)
}

func (in ruleInput) unbondingPeriod() string {
	isLeaving := func(d message.Delegation) bool { return d.Exiting > 0 || len(d.Unbonding) > 0 }
	if !slices.ContainsFunc(in.Delegations, isLeaving) {
		return ""
	}
	return "withdrawn tokens wait for their payout, and " + unbondingBlocks.is(in.Spec.Staking.UnbondingBlocks)
}

func (in ruleInput) noReward() string {
	if reward := in.Spec.Ledger.BlockReward; reward == nil || *reward > 0 {
		return ""
	}
	return "stake earns nothing, because " + blockReward.is(0)
}
