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
