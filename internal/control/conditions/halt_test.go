package conditions_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/node/rpc/message"
)

// In each case, a is offline, and the three others are a quorum.
func TestHaltOfAnIdleChain(t *testing.T) {
	for want, change := range map[string]func(*conditions.Observation){
		"no validator that can propose": func(o *conditions.Observation) {
			for i := 1; i < 4; i++ {
				o.Validators.Validators[i].DrawFrom = 100
			}
		},
		"withholding votes: b": func(o *conditions.Observation) {
			o.Nodes[1].Status.Faults = &message.FaultStatus{Misbehavior: message.Misbehavior{Withhold: &message.FaultEffect{}}}
		},
		"not voting yet: b": func(o *conditions.Observation) {
			o.Nodes[1].Status.Voting, o.Nodes[1].Status.Warning = false, "lost its disk"
		},
		"cut off: b": func(o *conditions.Observation) {
			o.Nodes[1].Status.Faults = &message.FaultStatus{Links: []message.LinkFault{{Validator: "c", Cut: true}, {Validator: "d", Cut: true}}}
		},
	} {
		o := healthyObservation(15, 10, 10, 10, 10)
		o.Nodes[0].Status = nil
		before := conditions.Status(o, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning})

		change(&o)
		after := conditions.Status(o, before)
		ready := formatConditions(after)["Ready"]
		if strings.HasPrefix(want, "not voting") != strings.HasPrefix(ready, "False ValidatorsBehind") {
			t.Errorf("%s: the reason of %s is wrong", want, ready)
		}
		if before.Phase != v1alpha1.PhaseDegraded || after.Phase != v1alpha1.PhaseHalted || !strings.Contains(ready, want) {
			t.Errorf("%s: %s, then %s: %s", want, before.Phase, after.Phase, ready)
		}
	}
}
