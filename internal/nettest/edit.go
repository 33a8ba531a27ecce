package nettest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// Reasons of a network's condition Progressing, which is also false while a rollout is blocked.
const (
	reasonReconciled  = "Reconciled"
	reasonInvalidSpec = "InvalidSpec"
)

// pendingEdit returns the check of the edit that was applied and is not rolled out; nil: there is none.
// The next edit waits for it, because it could revert one that never took effect.
func pendingEdit(status *v1alpha1.PosTestStatus) *v1alpha1.TestCheck {
	return findCheck(status, func(c *v1alpha1.TestCheck) bool {
		isApplied := func(s v1alpha1.TestStepStatus) bool { return s.Name == c.Step && s.Generation > 0 }
		return c.Name == checkApply && c.Result == v1alpha1.CheckUnknown && slices.ContainsFunc(status.Steps, isApplied)
	})
}

// editWatch follows the rollout of an edit.
type editWatch struct{ *view }

// observe decides the check of the pending edit.
func (w editWatch) observe() {
	c := pendingEdit(w.status)
	if c == nil {
		return
	}

	progressing := meta.FindStatusCondition(w.Network.Status.Conditions, v1alpha1.ConditionProgressing)
	switch generation := w.status.Network.Generation; {
	case w.Network.Status.ObservedGeneration < generation || progressing == nil:
		w.record(c, v1alpha1.CheckUnknown, "the operator has not observed the edit")
	case progressing.Reason != reasonReconciled:
		w.record(c, v1alpha1.CheckUnknown, progressing.Message)
	default:
		issue := cmp.Or(findAbsentNode(w.status.Nodes), w.findPendingStake())
		w.holdIf(c, issue == "", cmp.Or(issue, fmt.Sprintf("the network matches generation %d of its spec", generation)))
	}
}

// findAbsentNode returns which node should run and does not respond; empty: none. A network is reconciled as soon as
// its last old pod is gone, which is before the new one has shown that it starts.
func findAbsentNode(nodes []v1alpha1.TestedNode) string {
	for _, n := range nodes {
		if !n.Responds && n.Step != stateStopped && n.Step != stateRemoved {
			return n.Name + " does not respond"
		}
	}

	return ""
}

// findPendingStake returns how the effective stakes differ from the spec; empty: they do not. A network is
// reconciled as soon as its new stakes are committed, which is before they count.
func (w editWatch) findPendingStake() string {
	if w.Network.Spec.Staking != nil {
		return w.findPendingBond()
	}

	reason := "a new stake counts two blocks after its record"
	if w.isChainIdle() {
		reason += ", and the chain is idle: add a load, and wait for the edit with until"
	}

	var total int64
	for _, v := range topology.Validators(&w.Network.Spec) {
		total += toInt64(v.Stake)
		if stake := w.row(v.Name).Stake; stake != toInt64(v.Stake) {
			return fmt.Sprintf("the effective stake of %s is %d, not %d: %s", v.Name, stake, v.Stake, reason)
		}
	}

	if stake := w.Network.Status.TotalStake; stake != total { // a removed validator still counts
		return fmt.Sprintf("the total effective stake is %d, not %d: %s", stake, total, reason)
	}
	return ""
}

// isChainIdle reports whether the chain has a quorum, but its builder rules ask for no block soon.
func (w editWatch) isChainIdle() bool {
	load := w.test.load
	if current, _ := w.step(); current.isFinal {
		load = nil // it has stopped
	}
	return explainer(w).quorum() == "" && !forecastBlock(w.Network, load).isPrompt()
}

// fail ends the test because an edit was not rolled out within a time limit.
func (w editWatch) fail(c *v1alpha1.TestCheck, limit time.Duration) outcome {
	progressing := meta.FindStatusCondition(w.Network.Status.Conditions, v1alpha1.ConditionProgressing)
	if progressing != nil && progressing.Reason == reasonInvalidSpec {
		return w.giveUp(c, "the edit was rejected: "+c.Evidence)
	}
	if progressing != nil && progressing.Reason == reasonReconciled && w.findPendingStake() != "" && w.isChainIdle() {
		return w.giveUp(c, "the edit has not taken effect: "+c.Evidence)
	}
	return w.timeOut(c, fmt.Sprintf("the network did not match its new spec within %v: %s", limit, c.Evidence))
}

// findPendingBond is findPendingStake with staking, where a weight also has delegations and rewards. It compares the
// configured stakes, and then waits for the height from which they count.
func (w editWatch) findPendingBond() string {
	if w.Staking == nil {
		return "no node has reported the stakes"
	}

	for _, v := range topology.Validators(&w.Network.Spec) {
		switch pool := w.row(v.Name).Staking; {
		case pool.ConfiguredStake != toInt64(v.Stake):
			return fmt.Sprintf("the configured stake of %s is %d, not %d", v.Name, pool.ConfiguredStake, v.Stake)
		case v.Stake > 0 && pool.CommissionPercent != toInt64(v.CommissionPercent):
			return fmt.Sprintf("the commission of %s is %d%%, not %d%%", v.Name, pool.CommissionPercent, v.CommissionPercent)
		}
	}

	seen := w.status.Network
	if unconfirmed := nodestatus.ExplainUnconfirmed(w.Staking); unconfirmed != "" {
		seen.StakeHeight = 0 // it is unknown until the signers confirm the change
		return unconfirmed
	}
	if seen.StakeHeight == 0 {
		seen.StakeHeight = toInt64(settledHeight(w.Staking))
	}
	if w.height() < seen.StakeHeight {
		return fmt.Sprintf("the new stakes count after block %d", seen.StakeHeight)
	}
	return ""
}

// settledHeight returns the head at which the effective stakes include all records so far.
func settledHeight(s *message.Staking) uint64 {
	height := s.Head
	for _, v := range s.Validators {
		if v.NextStake > 0 && v.PendingStake+v.ExitingStake > 0 {
			return s.EpochEnd + 1
		}
		if v.NextStake != v.EffectiveStake {
			height = s.Head + 1
		}
	}
	return height
}
