package conditions_test

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// withFullNode returns a healthy network whose last node has no stake.
func withFullNode() conditions.Observation {
	o := healthyObservation(15, 100, 50, 10, 0)
	o.Validators.Validators = o.Validators.Validators[:3]
	return o
}

func TestFullNodeStatus(t *testing.T) {
	offline := withFullNode()
	offline.Nodes[3].Status = nil
	behind := withFullNode()
	behind.Nodes[3].Status.Ready = false
	joining := withFullNode()
	joining.Nodes[3].Stake = 7
	leaving := healthyObservation(15, 100, 50, 10, 5)
	leaving.Nodes[3].Stake = 0
	unknown := withFullNode()
	unknown.Validators = nil
	const unhealthy = "True FullNodesNotReady: full nodes offline or not caught up: d"
	for name, tt := range map[string]struct {
		observation       conditions.Observation
		validators, ready int32
		full, readyFull   int32
		degraded          string
	}{
		"ready":                  {withFullNode(), 3, 3, 1, 1, "False AllOnline: all nodes are online and caught up"},
		"offline":                {offline, 3, 3, 1, 0, unhealthy},
		"behind":                 {behind, 3, 3, 1, 0, unhealthy},
		"a stake in the spec":    {joining, 4, 4, 0, 0, "False AllOnline: all nodes are online and caught up"},
		"a stake on the chain":   {leaving, 4, 4, 0, 0, "False AllOnline: all nodes are online and caught up"},
		"the chain is not known": {unknown, 3, 3, 1, 1, "False AllOnline: all nodes are online and caught up"},
	} {
		t.Run(name, func(t *testing.T) {
			s := conditions.Status(tt.observation, v1alpha1.PosNetworkStatus{Phase: v1alpha1.PhaseRunning})
			if s.Validators != tt.validators || s.ReadyValidators != tt.ready || s.FullNodes != tt.full || s.ReadyFullNodes != tt.readyFull {
				t.Errorf("%d of %d validators and %d of %d full nodes are ready", s.ReadyValidators, s.Validators, s.ReadyFullNodes, s.FullNodes)
			}
			if d := s.ValidatorStatuses[3]; d.FullNode != (tt.full == 1) || s.ValidatorStatuses[0].FullNode {
				t.Errorf("the statuses are %+v", s.ValidatorStatuses)
			}
			if got := formatConditions(s); got["Degraded"] != tt.degraded || got["QuorumLost"][:5] != "False" {
				t.Errorf("the conditions are %v", got)
			}
		})
	}
}
