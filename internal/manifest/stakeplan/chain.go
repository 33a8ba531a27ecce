// Package stakeplan compares the stakes of a chain with those of its manifest, for operator, laptop and simulator.
// It is pure.
//
// With staking, the manifest owns the configured stake and the commission of a validator. Its weight belongs to
// the chain: delegations, rewards and penalties change it, and are never reverted.
package stakeplan

import (
	"slices"

	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Chain is what a node reports about the validators.
type Chain struct {
	Set     message.Validators
	Staking *message.Staking // nil: the network has no staking
}

// Find returns the entry of a key, which is zero for an unknown one. Without staking, a validator is active, and
// its whole stake is its own.
func (c Chain) Find(key types.PublicKey) message.StakingValidator {
	if c.Staking != nil {
		for _, v := range c.Staking.Validators {
			if v.Key == key {
				return v
			}
		}
		return message.StakingValidator{}
	}

	for _, v := range c.Set.Validators {
		if v.Key == key {
			return message.StakingValidator{
				Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, State: message.ValidatorActive,
				ConfiguredStake: v.Stake, OwnStake: v.Stake, EffectiveStake: v.EffectiveStake, NextStake: v.Stake,
			}
		}
	}
	return message.StakingValidator{}
}

// Members returns the validators that need a node, each with its configured stake as Stake. These are all that
// vote, and all that the authority has not removed: also jailed and banned ones.
func (c Chain) Members() message.Validators {
	if c.Staking == nil {
		return c.Set
	}

	var members message.Validators
	for _, v := range c.Staking.Validators {
		if v.ConfiguredStake > 0 || v.EffectiveStake > 0 || v.NextStake > 0 {
			members.Validators = append(members.Validators, message.Validator{
				Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, Stake: v.ConfiguredStake, EffectiveStake: v.EffectiveStake,
			})
		}
	}
	return members
}

// HasName reports whether one of Members has a name.
func (c Chain) HasName(name string) bool {
	return slices.ContainsFunc(c.Members().Validators, func(v message.Validator) bool { return v.Name == name })
}

// Changes returns the changes that lead to the desired stakes and commissions. A banned key can only be removed.
func (c Chain) Changes(desired []genesis.Validator) []topology.StakeChange {
	changes := topology.StakeChanges(c.Members(), desired)
	if c.Staking == nil {
		return changes
	}

	commissions := map[types.PublicKey]uint64{}
	for _, v := range desired {
		commissions[v.Key] = v.CommissionPercent
		if old := c.Find(v.Key); old.ConfiguredStake == v.Stake && old.CommissionPercent != v.CommissionPercent {
			changes = append(changes, unchanged(old))
		}
	}

	for i := range changes {
		change := &changes[i]
		old := c.Find(change.Key)
		change.OldCommissionPercent = old.CommissionPercent
		change.CommissionPercent = commissions[change.Key]
		change.Maintenance = old.Maintenance && change.Stake > 0
	}

	return slices.DeleteFunc(changes, func(change topology.StakeChange) bool {
		return change.Stake > 0 && c.Find(change.Key).State == message.ValidatorBanned
	})
}

// Frozen returns the banned validators whose stake or commission differs from the desired one. Changes skips them.
func (c Chain) Frozen(desired []genesis.Validator) (names []string) {
	for _, v := range desired {
		pool := c.Find(v.Key)
		differs := pool.ConfiguredStake != v.Stake || pool.CommissionPercent != v.CommissionPercent
		if pool.State == message.ValidatorBanned && v.Stake > 0 && differs {
			names = append(names, v.Name)
		}
	}
	return names
}

// unchanged returns the change that repeats the settings of a validator, and moves no token.
func unchanged(v message.StakingValidator) topology.StakeChange {
	return topology.StakeChange{
		Name: v.Name, Key: v.Key, VRFKey: v.VRFKey, OldStake: v.ConfiguredStake, Stake: v.ConfiguredStake,
		OldCommissionPercent: v.CommissionPercent, CommissionPercent: v.CommissionPercent, Maintenance: v.Maintenance,
	}
}

// Has reports whether the chain has the result of a change.
func (c Chain) Has(change topology.StakeChange) bool {
	v := c.Find(change.Key)
	hasSettings := v.CommissionPercent == change.CommissionPercent && v.Maintenance == change.Maintenance

	return v.ConfiguredStake == change.Stake && (hasSettings || change.Stake == 0)
}

// Current selects the changes that start from the state of the chain. Others have been applied already, or would
// revert a newer change.
func (c Chain) Current(changes []topology.StakeChange) (current []topology.StakeChange) {
	for _, change := range changes {
		v := c.Find(change.Key)
		if v.ConfiguredStake == change.OldStake && v.CommissionPercent == change.OldCommissionPercent && !c.Has(change) {
			current = append(current, change)
		}
	}
	return current
}

// Weight returns the weight that a validator gets from a configured stake at the end of the epoch.
func (c Chain) Weight(key types.PublicKey, stake uint64) uint64 {
	switch v := c.Find(key); {
	case stake == 0:
		return 0
	case v.State == message.ValidatorJailed, v.State == message.ValidatorBanned:
		return v.NextStake // 0, unless it is kept
	default:
		return poolWith(v, stake)
	}
}

// SettledWeight is like Weight, but for the time after a jail term.
func SettledWeight(v message.StakingValidator, stake uint64) uint64 {
	if stake == 0 || v.BannedAt != 0 || v.State == message.ValidatorJailed && ReturnWeight(v) == 0 {
		return 0
	}

	return poolWith(v, stake)
}

// ReturnWeight returns the weight with which a validator would enter the set now.
func ReturnWeight(v message.StakingValidator) uint64 {
	if v.BannedAt != 0 {
		return 0
	}

	return v.OwnStake + v.DelegatedStake
}

// poolWith returns the tokens in a pool after the epoch, if the configured stake changes to a positive one.
func poolWith(v message.StakingValidator, stake uint64) uint64 {
	if v.ConfiguredStake == 0 {
		return stake
	}

	pool := v.OwnStake + v.DelegatedStake + v.PendingStake
	pool -= min(pool, v.ExitingStake)
	if stake >= v.ConfiguredStake {
		return pool + stake - v.ConfiguredStake
	}
	return pool - min(pool, v.OwnStake+v.PendingStake, v.ConfiguredStake-stake)
}
