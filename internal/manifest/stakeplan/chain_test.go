package stakeplan

import (
	"testing"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestEachDifferenceIsChangedOrFrozen(t *testing.T) {
	for _, state := range []message.ValidatorState{message.ValidatorActive, message.ValidatorJailed, message.ValidatorBanned} {
		pool := message.StakingValidator{Name: "a", Key: types.PublicKey{1}, State: state, ConfiguredStake: 10}
		chain := Chain{Staking: &message.Staking{Validators: []message.StakingValidator{pool}}}

		for _, tt := range []struct {
			stake, commission uint64
			differences       int
		}{{10, 0, 0}, {11, 0, 1}, {10, 5, 1}, {0, 0, 1}} {
			desired := []genesis.Validator{{Name: "a", Key: pool.Key, Stake: tt.stake, CommissionPercent: tt.commission}}
			if changes, frozen := chain.Changes(desired), chain.Frozen(desired); len(changes)+len(frozen) != tt.differences {
				t.Errorf("%s, %+v: the changes are %v, and %v are frozen", state, tt, changes, frozen)
			}
		}
	}
}
