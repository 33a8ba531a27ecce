package devnet

import (
	"slices"
	"testing"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestBuiltinNetworkAllowsData(t *testing.T) {
	m, err := builtinManifest()
	if err != nil || ptr.Deref(m.Spec.Ledger.MaxDataBytes, 0) == 0 {
		t.Errorf("the manifest is %+v, error %v", m, err)
	}
}

func TestJailedValidatorLeavesAndReturns(t *testing.T) {
	const rules = "  staking: {downtime: {windowBlocks: 10, jailBlocks: 1000000}}\n  ledger: {blockReward: 0}"
	f := startTestNetwork(t, testManifest(t, fourValidators, rules))
	all := f.Manifest().Spec.Validators
	f.awaitStatus("absences count", func(s v1alpha1.PosNetworkStatus) bool {
		return isRunning(s) && s.ValidatorStatuses[3].Staking.CountedBlocks == 10
	})

	f.mustDo(f.Stop("d"))
	f.awaitStatus("d is jailed", func(s v1alpha1.PosNetworkStatus) bool {
		return s.ValidatorStatuses[3].Staking.State == v1alpha1.ValidatorJailed && s.TotalStake == 80
	})

	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Validators = slices.Clone(all[:3]) })
	f.awaitStatus("d has left", func(s v1alpha1.PosNetworkStatus) bool {
		return isRunning(s) && len(s.ValidatorStatuses) == 3 && s.Staking.Bonded == 80
	})

	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Validators = all })
	f.awaitStatus("d votes with its bond", func(s v1alpha1.PosNetworkStatus) bool {
		return isRunning(s) && s.OnlineStake == 100 && s.Staking.Bonded == 100
	})
}
