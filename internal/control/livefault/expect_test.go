package livefault

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestOutlookWarnsOfPendingStake(t *testing.T) {
	for stake, want := range map[int64]string{
		20: "the chain continues without dave",
		60: "the chain continues without dave, unless the new stakes were submitted before the fault",
	} {
		n := Network{PosNetwork: &v1alpha1.PosNetwork{}}
		n.Status.ValidatorStatuses = []v1alpha1.ValidatorStatus{
			{Name: "alice", Stake: 80, EffectiveStake: 80, Online: true},
			{Name: "dave", Stake: stake, EffectiveStake: 20},
		}

		if got, _ := (Plan{network: n}).outlook(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
