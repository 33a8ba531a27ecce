package testrun

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/topology"
	"github.com/posnet/posnet/internal/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

var (
	// accountVariables have a number for each dev account.
	accountVariables = []string{"balance", "delegated", "unbonding"}
	// stakingVariables require a network with staking.
	stakingVariables = append([]string{"jailed", "banned", "burned", "ownStake", "rewards", "slashed"},
		accountVariables...)
)

// findPool returns the validator with a name that is not removed; nil: there is none.
func (u *update) findPool(name string) *message.StakingValidator {
	if u.Staking == nil {
		return nil
	}

	for i, v := range u.Staking.Validators {
		if v.Name == name && v.ConfiguredStake > 0 {
			return &u.Staking.Validators[i]
		}
	}
	return nil
}

// addStakingValues adds the values of stakingVariables, as far as the nodes have reported them.
func (u *update) addStakingValues(values map[string]any) {
	if u.Staking == nil {
		return
	}

	jailed := map[string]bool{}
	banned := map[string]bool{}
	own := map[string]int64{}
	rewards := map[string]int64{}
	slashed := map[string]int64{}
	for _, n := range u.status.Nodes {
		jailed[n.Name] = n.Staking.State == v1alpha1.ValidatorJailed
		banned[n.Name] = n.Staking.State == v1alpha1.ValidatorBanned
		own[n.Name] = n.Staking.OwnStake
		rewards[n.Name] = n.Staking.Rewards
		slashed[n.Name] = n.Staking.Slashed
	}

	values["jailed"] = jailed
	values["banned"] = banned
	values["ownStake"] = own
	values["rewards"] = rewards
	values["slashed"] = slashed
	values["burned"] = toInt64(u.Staking.Totals.Burned)
	u.addAccountValues(values)
}

func (u *update) addAccountValues(values map[string]any) {
	balance := map[string]int64{}
	delegated := map[string]int64{}
	unbonding := map[string]int64{}

	current, _ := u.step()
	for _, name := range current.accountNames() {
		account, isKnown := u.Ledger.Accounts[name]
		if !isKnown {
			return
		}

		var inPools, leaving uint64
		for _, d := range account.Delegations {
			inPools += d.Tokens
			for _, one := range d.Unbonding {
				leaving += one.Amount
			}
		}
		balance[name] = toInt64(account.Balance.Balance)
		delegated[name] = toInt64(inPools)
		unbonding[name] = toInt64(leaving)
	}

	values["balance"] = balance
	values["delegated"] = delegated
	values["unbonding"] = unbonding
}

// nodesIn returns the names of the validators that have a state.
func (u *update) nodesIn(state v1alpha1.ValidatorState) (names []string) {
	for _, n := range u.status.Nodes {
		if n.Staking.State == state {
			names = append(names, n.Name)
		}
	}
	return names
}

// describePenalties names the jailed and banned validators; empty: there are none.
func (u *update) describePenalties() string {
	var parts []string
	if names := u.nodesIn(v1alpha1.ValidatorJailed); len(names) > 0 {
		parts = append(parts, "jailed for downtime: "+listNames(names))
	}
	if names := u.nodesIn(v1alpha1.ValidatorBanned); len(names) > 0 {
		parts = append(parts, "banned for double signing: "+listNames(names))
	}
	return strings.Join(parts, "; ")
}

// findUnorderedBan describes bans that the test did not cause. All are new: a network with one is not ready.
func (u *update) findUnorderedBan() string {
	ordered := u.orderedEquivocators()
	names := slices.DeleteFunc(u.nodesIn(v1alpha1.ValidatorBanned), func(name string) bool {
		return slices.Contains(ordered, name)
	})

	if len(names) == 0 {
		return ""
	}
	return "validators were banned for double signing without an order: " + listNames(names)
}

// findBans describes the effect of equivocate with staking. The ban can precede the confirmation of the order.
func (u *update) findBans(names []string) (string, bool) {
	var parts []string
	for _, name := range names {
		pool := u.row(name).Staking
		if pool.State != v1alpha1.ValidatorBanned {
			return "no block has evidence against " + name + ": add a load, or lengthen the step", false
		}
		parts = append(parts, fmt.Sprintf("%s is banned, and has lost %d tokens with its delegators", name, pool.Slashed))
	}
	return strings.Join(parts, "; "), true
}

// findJailIssue describes a validator that has yet to return from jail; empty: there is none.
func (u *update) findJailIssue() string {
	if u.Network.Spec.Staking != nil && u.Staking == nil {
		return "no node has reported which validators are jailed"
	}

	if names := u.nodesIn(v1alpha1.ValidatorJailed); len(names) > 0 {
		return fmt.Sprintf("%s has not returned from jail, which it can from height %d",
			names[0], u.row(names[0]).Staking.JailedUntil)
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
func (u *update) awaitTerm(s *v1alpha1.TestStepStatus) outcome {
	seen := u.status.Network
	end := seen.StakeHeight
	c := pendingEdit(u.status)
	what := "the edited stakes count"
	for _, n := range u.status.Nodes {
		if n.Staking.State == v1alpha1.ValidatorJailed && n.Staking.JailedUntil-1 > end {
			end = n.Staking.JailedUntil - 1 // an idle chain stops here until the node sends its record
			c = u.check("", checkRecovery)
			what = n.Name + " can return from jail"
		}
	}
	if c == nil || end <= seen.Height {
		return outcome{}
	}
	seen.TermTime = seen.BlockTime.DeepCopy()

	blocks := s.Height - s.FromHeight
	elapsed := seen.BlockTime.Sub(s.StartTime.Time).Seconds()
	if blocks >= minPaceBlocks && elapsed/float64(blocks)*float64(end-s.FromHeight) > maxTermWait.Seconds() {
		return u.giveUp(c, fmt.Sprintf("%s after height %d, which takes more than %v: wait for it in a step with until",
			what, end, maxTermWait))
	}
	return outcome{}
}

// waitedSince returns how long the final check has waited, without the time that awaitTerm has added.
func (u *update) waitedSince(start time.Time) time.Duration {
	if t := u.status.Network.TermTime; t != nil && t.After(start) {
		start = t.Time
	}
	return u.Time.Sub(start)
}

// findPendingBond is findPendingStake with staking, where a weight also has delegations and rewards. It compares the
// configured stakes, and then waits for the height from which they count.
func (u *update) findPendingBond() string {
	if u.Staking == nil {
		return "no node has reported the stakes"
	}

	for _, v := range topology.Validators(&u.Network.Spec) {
		switch pool := u.row(v.Name).Staking; {
		case pool.ConfiguredStake != toInt64(v.Stake):
			return fmt.Sprintf("the configured stake of %s is %d, not %d", v.Name, pool.ConfiguredStake, v.Stake)
		case v.Stake > 0 && pool.CommissionPercent != toInt64(v.CommissionPercent):
			return fmt.Sprintf("the commission of %s is %d%%, not %d%%", v.Name, pool.CommissionPercent, v.CommissionPercent)
		}
	}

	seen := u.status.Network
	if unconfirmed := nodestatus.ExplainUnconfirmed(u.Staking); unconfirmed != "" {
		seen.StakeHeight = 0 // it is unknown until the signers confirm the change
		return unconfirmed
	}
	if seen.StakeHeight == 0 {
		seen.StakeHeight = toInt64(settledHeight(u.Staking))
	}
	if seen.Height < seen.StakeHeight {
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
