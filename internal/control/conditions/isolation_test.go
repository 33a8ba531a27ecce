package conditions_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

func TestIsolationNamesItsCause(t *testing.T) {
	const message = "validators that are not connected to a quorum: a, b (b cannot connect to a: lookup a: no such host)"

	for before, want := range map[v1alpha1.Phase]string{
		v1alpha1.PhasePending: "Pending False ValidatorsDisconnected: " + message,
		v1alpha1.PhaseRunning: "Halted False ChainStalled: " + message,
	} {
		o := healthyObservation(15, 10, 10, 10, 10)
		o.Nodes[0].IsIsolated, o.Nodes[1].IsIsolated = true, true
		o.Nodes[1].Status.PeerError = "cannot connect to a: lookup a: no such host"

		s := conditions.Status(o, v1alpha1.PosNetworkStatus{Phase: before})
		got := strings.Join([]string{string(s.Phase), formatConditions(s)["Ready"]}, " ")
		if got != want || s.FaultMargin != 0 || s.ReadyValidators != 2 {
			t.Errorf("after %s: %s, with a margin of %d and %d ready; want %s", before, got, s.FaultMargin, s.ReadyValidators, want)
		}
	}
}
