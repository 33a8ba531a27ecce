package nettest

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/expression"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
	"github.com/posnet/posnet/node/rpc/message"
)

// validateStaking checks what a step needs of staking and of dev accounts. equivocators are those of earlier steps.
func (s *step) validateStaking(network *v1alpha1.PosNetworkSpec, equivocators []string) error {
	if name := s.findStakingUse(); name != "" && network.Staking == nil {
		return fmt.Errorf("%s requires staking: add \"staking: {}\" to the spec of a new network", name)
	}

	for _, name := range s.accountNames(s.expressions()) {
		if _, ok := topology.DevKeyByName(name); !ok {
			return fmt.Errorf("%s is no dev account: use one of dev0 to dev%d",
				printable.Line(name, maxWordBytes), topology.MaxDevAccounts-1)
		}
	}
	if network.Staking == nil {
		return nil
	}

	for _, d := range s.listDelegations() {
		isTarget := func(v topology.Validator) bool { return v.Name == d.Validator && v.Stake > 0 }
		if !slices.ContainsFunc(topology.Validators(network), isTarget) {
			return fmt.Errorf("%s: %s is no validator with a stake", d.field, printable.Line(d.Validator, maxWordBytes))
		}
	}

	for _, name := range testfault.Misbehaving(&s.TestStep) {
		if slices.Contains(equivocators, name) {
			return fmt.Errorf("%s cannot misbehave, because an earlier step gets it banned: list another validator", name)
		}
	}
	return nil
}

// validateLookups requires a name for each use of a map of staking. As a whole, jailed is never empty, and delegated
// has only the accounts that the step names, so that a comparison would pass by mistake.
func validateLookups(e *expression.Expression) error {
	lookups := map[string]int{}
	for _, key := range expression.Keys(e) {
		if !key.IsIn {
			lookups[key.Map]++
		}
	}

	for _, name := range slices.Concat(stakingVariables, accountVariables) {
		if name == "burned" || expression.Uses(e, name) == lookups[name] {
			continue
		}

		example := "alice"
		if slices.Contains(accountVariables, name) {
			example = "dev0"
		}
		return fmt.Errorf("expression %q: every name is in %s: use the value of one, as in %s.%s", e, name, name, example)
	}
	return nil
}

// findStakingUse returns a field or variable that requires staking; empty: the step has none.
func (s *step) findStakingUse() string {
	if delegations := s.listDelegations(); len(delegations) > 0 {
		return delegations[0].field
	}

	for _, e := range s.expressions() {
		for _, name := range e.Variables() {
			if slices.Contains(stakingVariables, name) {
				return name
			}
		}
	}
	return ""
}

// validateWeights repeats the check of the stakes before a step orders its faults: delegations, rewards and penalties have
// moved the weights away from the spec. It uses those of the newest block, and those after the epoch.
func (s *step) validateWeights(staking *message.Staking) error {
	if staking == nil {
		return nil
	}

	chain := stakeplan.Chain{Staking: staking}
	var now, later []topology.Validator
	for _, v := range staking.Validators {
		now = append(now, topology.Validator{Name: v.Name, Stake: v.NextStake})
		later = append(later, topology.Validator{Name: v.Name, Stake: chain.Weight(v.Key, v.ConfiguredStake)})
	}

	for _, weights := range [][]topology.Validator{now, later} {
		if err := testfault.CheckStake(s.faults, weights); err != nil {
			return fmt.Errorf("with delegations, rewards and penalties, %w", err)
		}
	}
	return nil
}
