package topology

import (
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/genesis"
)

// stakingParams returns the rules of spec.staking, which has defaults or is nil.
func stakingParams(s *v1alpha1.Staking) genesis.Staking {
	if s == nil {
		return genesis.Staking{}
	}

	return genesis.Staking{
		EpochBlocks:          uint64(s.EpochBlocks),
		UnbondingBlocks:      uint64(s.UnbondingBlocks),
		MaxDelegationPercent: uint64(ptr.Deref(s.MaxDelegationPercent, 0)),
		DoubleSign:           genesis.DoubleSign{SlashPercent: uint64(ptr.Deref(s.DoubleSign.SlashPercent, 0))},
		Downtime: genesis.Downtime{
			WindowBlocks:     uint64(s.Downtime.WindowBlocks),
			MinSignedPercent: uint64(ptr.Deref(s.Downtime.MinSignedPercent, 0)),
			SlashPercent:     uint64(s.Downtime.SlashPercent),
			JailBlocks:       uint64(s.Downtime.JailBlocks),
		},
	}
}

// compareStaking calls compare with each field of spec.staking.
func compareStaking(old, now genesis.Staking, compare func(field string, old, now any)) {
	if old.Enabled() != now.Enabled() {
		presence := map[bool]string{true: "set", false: "absent"}
		compare("spec.staking", presence[old.Enabled()], presence[now.Enabled()])
		return
	}

	compare("spec.staking.epochBlocks", old.EpochBlocks, now.EpochBlocks)
	compare("spec.staking.unbondingBlocks", old.UnbondingBlocks, now.UnbondingBlocks)
	compare("spec.staking.maxDelegationPercent", old.MaxDelegationPercent, now.MaxDelegationPercent)
	compare("spec.staking.doubleSign.slashPercent", old.DoubleSign.SlashPercent, now.DoubleSign.SlashPercent)
	compare("spec.staking.downtime.windowBlocks", old.Downtime.WindowBlocks, now.Downtime.WindowBlocks)
	compare("spec.staking.downtime.minSignedPercent", old.Downtime.MinSignedPercent, now.Downtime.MinSignedPercent)
	compare("spec.staking.downtime.slashPercent", old.Downtime.SlashPercent, now.Downtime.SlashPercent)
	compare("spec.staking.downtime.jailBlocks", old.Downtime.JailBlocks, now.Downtime.JailBlocks)
}
