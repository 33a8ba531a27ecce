package localnet

import (
	"slices"
	"testing"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/stored"
)

func TestBuiltinNetworkAllowsData(t *testing.T) {
	m, err := stored.BuiltinManifest()
	if err != nil || ptr.Deref(m.Spec.Ledger.MaxDataBytes, 0) == 0 {
		t.Errorf("the manifest is %+v, error %v", m, err)
	}
}

// On a slow machine, a validator that a quorum does not need can be jailed at any time. So only d is one, until it
// returns with a larger bond.
func TestJailedValidatorLeavesAndReturns(t *testing.T) {
	t.Parallel()

	const rules = "  staking: {epochBlocks: 5, downtime: {windowBlocks: 10, jailBlocks: 1000000}}\n  ledger: {blockReward: 0}"
	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 80}, {name: d, stake: 20}]", rules))
	all := slices.Clone(f.Manifest().Spec.Validators)
	f.awaitStatus("absences count", func(s v1alpha1.PosNetworkStatus) bool {
		d := s.ValidatorStatuses[1].Staking
		return d.CountedBlocks == 10 || d.State == v1alpha1.ValidatorJailed
	})

	f.mustDo(f.Stop("d"))
	f.awaitStatus("d is jailed", func(s v1alpha1.PosNetworkStatus) bool {
		return s.ValidatorStatuses[1].Staking.State == v1alpha1.ValidatorJailed && s.TotalStake == 80
	})

	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Validators = slices.Clone(all[:1]) })
	f.awaitStatus("d has left", func(s v1alpha1.PosNetworkStatus) bool {
		return isRunning(s) && len(s.ValidatorStatuses) == 1 && s.Staking.Bonded == 80
	})

	all[1].Stake = 70
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Validators = all })
	f.awaitStatus("d votes with its bond", func(s v1alpha1.PosNetworkStatus) bool {
		return isRunning(s) && s.OnlineStake == 150 && s.Staking.Bonded == 150
	})
}
