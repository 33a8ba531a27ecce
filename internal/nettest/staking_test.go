package nettest_test

import (
	"strings"
	"testing"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/rpc/message"
)

// These are the cases that correct nodes cannot produce in a scenario.
func TestStakingVerdicts(t *testing.T) {
	const wait = `steps: [{name: a, until: "blocks >= 2"}]`
	dave := func(state v1alpha1.ValidatorState) hook {
		return func(_ *network, o *nettest.Observation) {
			o.Staking = &message.Staking{}
			o.Network.Status.ValidatorStatuses[3].Staking.State = state
		}
	}

	for name, tt := range map[string]struct {
		steps   string
		observe hook
		want    string
	}{
		"active":        {wait, dave(v1alpha1.ValidatorActive), "Passed"},
		"unordered ban": {wait, dave(v1alpha1.ValidatorBanned), `Failed: step "a": validators were banned`},
		"unknown pools": {wait, nil, "no node has reported which validators are jailed"},
		"unknown burns": {`steps: [{name: a, always: "burned == 0"}]`, nil, "burned is not known yet"},
		"no consent":    {`steps: [{name: a, stop: [dave]}]`, nil, `Error: step "a": faults can burn tokens`},
	} {
		n := newNetwork(t, tt.steps)
		n.Spec.Staking = &v1alpha1.Staking{
			Downtime: v1alpha1.DowntimePenalty{MinSignedPercent: ptr.To[int32](50), SlashPercent: 1},
		}
		n.observe = tt.observe

		if got := n.run(t); !strings.Contains(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
