package simulation_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The record that begins maintenance is committed only after the rollout, and must not excuse a validator forever.
func TestRolloutWithoutQuorum(t *testing.T) {
	n, test := load(t, "../../config/samples/tests/downtime.yaml")
	limit := metav1.Duration{Duration: 3 * time.Minute}
	edit := &runtime.RawExtension{Raw: []byte(`{"builder": {"maxRecords": 999}}`)}
	away := []string{"carol", "dave"}

	test.Spec.Steps = []v1alpha1.TestStep{
		{Name: "halt", Stop: away, Until: "true", For: limit},
		{Name: "rollout", Stop: away, Apply: edit, Until: "restarts.alice == 1 && restarts.bob == 1", For: limit},
		{Name: "recovery", Until: "blocks >= 5 && lag == 0", For: limit},
		{Name: "absences count", Withhold: []string{"alice"}, Until: "jailed.alice", For: limit},
	}

	if verdict, message := simulate(t, n, test, 1); verdict != v1alpha1.VerdictPassed {
		t.Errorf("%s: %s", verdict, message)
	}
}

// A validator that does not return from its restart is excused for an hour, and then counts as down.
func TestMaintenanceExpires(t *testing.T) {
	t.Parallel()
	n, test := load(t, "../../config/samples/tests/downtime.yaml")
	n.Spec.Consensus.MinBlockInterval.Duration = 9 * time.Second
	limit := metav1.Duration{Duration: 20 * time.Minute}
	almostAnHour := metav1.Duration{Duration: 55 * time.Minute}
	edit := &runtime.RawExtension{Raw: []byte(`{"validators": [{"name": "dave", "builder": {"maxRecords": 999}}]}`)}
	away := []string{"dave"}

	test.Spec.Steps = []v1alpha1.TestStep{
		{Name: "warm up", Until: "blocks >= 5", For: limit},
		{Name: "excused", Disconnect: away, Apply: edit, Always: "!jailed.dave", For: almostAnHour},
		{Name: "down", Disconnect: away, Until: "jailed.dave && restarts.dave == 1", For: limit},
	}

	if verdict, message := simulate(t, n, test, 1); verdict != v1alpha1.VerdictPassed {
		t.Errorf("%s: %s", verdict, message)
	}
}
