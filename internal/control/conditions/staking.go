package conditions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// stakingChecks follow the others on a network with staking. A penalty does not make Degraded true: it lasts, and
// would hide the failure of another node.
var stakingChecks = []conditionCheck{
	{v1alpha1.ConditionValidatorJailed, validatorJailed},
	{v1alpha1.ConditionValidatorBanned, validatorBanned},
}

var validatorStates = map[message.ValidatorState]v1alpha1.ValidatorState{
	message.ValidatorActive:  v1alpha1.ValidatorActive,
	message.ValidatorJailed:  v1alpha1.ValidatorJailed,
	message.ValidatorBanned:  v1alpha1.ValidatorBanned,
	message.ValidatorRemoved: v1alpha1.ValidatorRemoved,
}

func stakingStatus(s *message.Staking, previous *v1alpha1.StakingStatus) *v1alpha1.StakingStatus {
	if s == nil {
		return previous
	}

	return &v1alpha1.StakingStatus{
		Bonded:    toInt64(s.Totals.Bonded),
		Pending:   toInt64(s.Totals.Pending),
		Unbonding: toInt64(s.Totals.Unbonding),
		Burned:    toInt64(s.Totals.Burned),
	}
}

// findPools returns the pools by the name of their node. Until a node has reported them, they are the previous ones.
func findPools(o Observation, previous []v1alpha1.ValidatorStatus) map[string]v1alpha1.ValidatorStaking {
	pools := map[string]v1alpha1.ValidatorStaking{}
	if o.Staking == nil {
		for _, v := range previous {
			pools[v.Name] = v.Staking
		}
		return pools
	}

	for _, n := range o.Nodes {
		for _, v := range o.Staking.Validators {
			// The chain also lists former keys of the name, which a node that does not respond cannot rule out.
			isNode := v.ConfiguredStake > 0 || v.EffectiveStake > 0
			if n.Status != nil {
				isNode = n.Status.Key == v.Key
			}
			if isNode && v.Name == n.Name {
				pool := poolStatus(v)
				pool.Awaited = slices.Contains(lastingAwaited(o.Staking), v.Name)
				pools[n.Name] = pool
			}
		}
	}
	return pools
}

func poolStatus(v message.StakingValidator) v1alpha1.ValidatorStaking {
	return v1alpha1.ValidatorStaking{
		State:             validatorStates[v.State],
		ConfiguredStake:   toInt64(v.ConfiguredStake),
		CommissionPercent: toInt64(v.CommissionPercent),
		OwnStake:          toInt64(v.OwnStake),
		DelegatedStake:    toInt64(v.DelegatedStake),
		Rewards:           toInt64(v.Rewards),
		Slashed:           toInt64(v.Slashed),
		CountedBlocks:     toInt64(v.Uptime.Blocks),
		SignedBlocks:      toInt64(v.Uptime.Signed),
		JailedUntil:       toInt64(v.JailedUntil),
		Maintenance:       v.Maintenance,
	}
}

// minEpochDelay is the number of blocks by which an epoch must be late to be reported. A signature that just
// misses a block delays it by one, which is common on fast chains.
const minEpochDelay = 5

// lastingAwaited returns the names of the validators that hold up an edit, or an epoch for more than a moment.
func lastingAwaited(s *message.Staking) []string {
	if s == nil || s.EpochDelay < minEpochDelay && nodestatus.ExplainUnconfirmed(s) == "" {
		return nil
	}

	return s.Awaited
}

func (f *facts) awaited() []string { return lastingAwaited(f.Staking) }

// validatorsIn returns the validators of the spec that have a state.
func (e *evaluation) validatorsIn(state v1alpha1.ValidatorState) (names []string) {
	for _, n := range e.Nodes {
		if n.Stake > 0 && e.pools[n.Name].State == state {
			names = append(names, n.Name)
		}
	}
	return names
}

func isPenalized(pool v1alpha1.ValidatorStaking) bool {
	return pool.State == v1alpha1.ValidatorJailed || pool.State == v1alpha1.ValidatorBanned
}

// inMaintenance returns the validators whose absences do not count: those that vote again, and the others.
func (f *facts) inMaintenance() (back, away []string) {
	for i, n := range f.Nodes {
		pool := f.pools[n.Name]
		if !pool.Maintenance || pool.ConfiguredStake == 0 || pool.State == v1alpha1.ValidatorBanned {
			continue
		}

		if s := n.Status; f.standings[i].CountsForQuorum && quorum.IsReached(s.OnlineStake, s.TotalStake) {
			back = append(back, n.Name)
		} else {
			away = append(away, n.Name)
		}
	}
	return back, away
}

// progressWithStaking returns the progress of the control loop, and what staking adds: a change stays in progress until its
// stakes are confirmed, and its maintenance has ended.
func (f *facts) progressWithStaking() string {
	progress := f.Progress
	isLoopBusy := progress != "" // the control loop names its own remedies

	if unconfirmed := nodestatus.ExplainUnconfirmed(f.Staking); unconfirmed != "" && !f.Hibernated {
		progress = strings.TrimPrefix(progress+"; "+unconfirmed, "; ")
	}
	progress = cmp.Or(progress, f.maintenanceProgress())

	// The rule manual and a long interval hold back the blocks for both.
	awaitsOfflineNode := slices.ContainsFunc(f.awaited(), func(name string) bool { return slices.Contains(f.offline, name) })
	needsOnlyBlocks := f.isQuorum(f.onlineStake) && !awaitsOfflineNode && !f.Paused
	if progress != "" && !isLoopBusy && needsOnlyBlocks {
		progress += fmt.Sprintf(`; if no block comes, run "%s mine %d%s"`, cmp.Or(f.Command, "posnet"), quorum.WeightDelay, f.Flags)
	}
	return progress
}

// maintenanceProgress names the validators that are back, but still excused; empty: there are none. A change is
// not complete before their absences count again.
func (f *facts) maintenanceProgress() string {
	back, _ := f.inMaintenance()
	lacksAuthority := slices.ContainsFunc(f.Issues, func(i Issue) bool { return i.Reason == ReasonAuthorityLost })
	if len(back) == 0 || f.Hibernated || lacksAuthority {
		return ""
	}
	return "ending the maintenance of " + strings.Join(back, ", ")
}

func validatorJailed(e *evaluation) metav1.Condition {
	var terms []string
	outlook := ""
	for _, name := range e.validatorsIn(v1alpha1.ValidatorJailed) {
		pool := e.pools[name]
		term := fmt.Sprintf("%s until height %d", name, pool.JailedUntil)
		if e.isLastValidator(name) {
			term += " (it still votes, because it is the last validator)"
		}

		if e.isSlashedToZero(name) {
			term = name + " forever, because its pool is slashed to zero (" + nodestatus.PenaltyRemedy + ")"
		} else {
			outlook = ". After its term, a node that runs and has caught up returns by itself"
		}
		terms = append(terms, term)
	}

	switch {
	case e.Hibernated:
		return conditionFalse("Hibernated", "the network is hibernated")
	case len(terms) == 0:
		return conditionFalse("NoneJailed", "no validator is jailed")
	}
	return conditionTrue("Downtime", "jailed for signing too few blocks: %s%s", strings.Join(terms, ", "), outlook)
}

func validatorBanned(e *evaluation) metav1.Condition {
	banned := e.validatorsIn(v1alpha1.ValidatorBanned)
	last := slices.IndexFunc(banned, e.isLastValidator)

	switch {
	case e.Hibernated:
		return conditionFalse("Hibernated", "the network is hibernated")
	case len(banned) == 0:
		return conditionFalse("NoneBanned", "no validator is banned")
	case last >= 0:
		return conditionTrue("LastValidator", "%s is slashed for double signing, and still votes because it is the "+
			"last validator; %s", banned[last], nodestatus.PenaltyRemedy)
	}
	return conditionTrue("DoubleSigning", "banned forever for double signing: %s; %s",
		strings.Join(banned, ", "), nodestatus.PenaltyRemedy)
}

func (e *evaluation) isSlashedToZero(name string) bool {
	return e.pools[name].OwnStake == 0 && e.pools[name].DelegatedStake == 0
}

// lastingPenalties returns the penalties that never end.
func (e *evaluation) lastingPenalties() (penalties []Issue) {
	if banned := validatorBanned(e); banned.Status == metav1.ConditionTrue {
		penalties = append(penalties, Issue{Reason: v1alpha1.ConditionValidatorBanned, Message: banned.Message})
	}

	jailed := validatorJailed(e)
	isForever := slices.ContainsFunc(e.validatorsIn(v1alpha1.ValidatorJailed), e.isSlashedToZero)
	if jailed.Status == metav1.ConditionTrue && isForever {
		penalties = append(penalties, Issue{Reason: v1alpha1.ConditionValidatorJailed, Message: jailed.Message})
	}

	return penalties
}

// isLastValidator reports whether a jailed or banned validator votes, because no other one is active.
func (e *evaluation) isLastValidator(name string) bool {
	isKept := func(v message.StakingValidator) bool { return v.Name == name && v.Kept }

	return e.Staking != nil && !nodestatus.HasActiveValidator(e.Staking) &&
		slices.ContainsFunc(e.Staking.Validators, isKept)
}

// findStakingIssue returns why staking keeps a network with healthy nodes from being ready; nil: it does not.
func (e *evaluation) findStakingIssue() *Issue {
	if e.Hibernated || e.head == nil || !e.head.Status.Params.Staking.Enabled() {
		return nil
	}
	if e.Staking == nil {
		return &Issue{Reason: "Reconciling", Message: "no node has reported the stakes"}
	}

	for _, one := range slices.Backward(stakingChecks) {
		if c := one.check(e); c.Status == metav1.ConditionTrue {
			return &Issue{Reason: one.condition, Message: c.Message}
		}
	}

	if _, away := e.inMaintenance(); len(away) > 0 {
		return &Issue{Reason: "Reconciling", Message: "in maintenance until they vote again: " + strings.Join(away, ", ")}
	}
	return nil
}
