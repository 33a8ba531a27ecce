package simnet_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/suitetest"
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
	suitetest.FullOnly(t, "large and long simulations")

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

// The deposit would give the stopped validator more than a third of the stake.
func TestDelegationToStoppedValidator(t *testing.T) {
	t.Parallel()

	for version, want := range map[int32]v1alpha1.Verdict{0: v1alpha1.VerdictPassed, 2: v1alpha1.VerdictFailed} {
		n, _ := load(t, "../../config/samples/staking.yaml")
		n.Spec.ProtocolVersion = version
		n.Spec.Staking.EpochBlocks = 5

		_, test := load(t, "../../config/samples/tests/downtime.yaml")
		limit := metav1.Duration{Duration: time.Minute}
		away := []string{"alice"}
		deposit := []v1alpha1.TestDelegation{{Account: "dev0", Validator: "alice", Amount: 600_000}}
		test.Spec.Network = n.Name
		test.Spec.Steps = []v1alpha1.TestStep{
			{Name: "warm up", Until: "blocks >= 3", For: limit},
			{Name: "waits", Stop: away, Delegate: deposit, Until: "blocks >= 20 && delegated.dev0 == 0", For: limit},
			{Name: "counts", Until: "delegated.dev0 >= 600000 && stake.alice >= 3600000", For: limit},
		}

		verdict, message := simulate(t, n, test, 1)
		if verdict != want || verdict == v1alpha1.VerdictFailed && !strings.Contains(message, "waits") {
			t.Errorf("spec.protocolVersion %d: %s: %s", version, verdict, message)
		}
	}
}

// An edit is not rolled out while the validator that it makes necessary is online, but does not sign.
func TestEditWaitsForSigners(t *testing.T) {
	suitetest.FullOnly(t, "it runs until the time limit of an edit")
	t.Parallel()
	n, test := load(t, "../../config/samples/tests/downtime.yaml")
	n.Spec.Staking.EpochBlocks = 5
	n.Spec.Staking.Downtime.MinSignedPercent = new(int32(0))
	limit := metav1.Duration{Duration: 2 * time.Minute}
	edit := &runtime.RawExtension{Raw: []byte(`{"validators": [{"name": "dave", "stake": 5000000}]}`)}

	test.Spec.Steps = []v1alpha1.TestStep{
		{Name: "warm up", Until: "blocks >= 3", For: limit},
		{Name: "waits", Withhold: []string{"dave"}, Apply: edit, Until: "blocks >= 20", For: limit},
	}

	if verdict, message := simulate(t, n, test, 1); verdict == v1alpha1.VerdictPassed ||
		!strings.Contains(message, "wait for dave to sign") {
		t.Errorf("%s: %s", verdict, message)
	}
}
