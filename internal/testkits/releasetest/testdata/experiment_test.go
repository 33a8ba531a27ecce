// writers/experiment.sh adds this file and move_test.go to the tests of a release's package controllers/test/apiserver.
package apiserver

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestWriteExperiment(t *testing.T) {
	r, _ := startHostedNetwork(t)

	roundTrip := v1alpha1.RoundTrip{Duration: metav1.Duration{Duration: 20 * time.Millisecond}}
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) {
		s.Regions = []v1alpha1.Region{{Name: "lab", RoundTrips: map[string]v1alpha1.RoundTrip{"europe": roundTrip}}}
		for i, region := range []string{"europe", "europe", "europe", "lab"} {
			s.Validators[i].Region = region
		}
	})
	r.awaitHealthy()

	r.createTest("run", `
  network: alpha
  load: {rate: 20, resources: {requests: {cpu: 100m}}}
  measures: {committed: load.committed}
  steps: [{name: measure, until: "load.committed >= 40", for: 5m}]
`)
	r.joinExperiment("run")
	r.awaitVerdict("run", v1alpha1.VerdictPassed, "")

	r.createTest("running", `
  network: alpha
  measures: {daveStake: stake.dave}
  steps:
    - {name: first, until: "blocks >= 1", for: 5m}
    - {name: second, for: 2m}
`)
	r.awaitTest("running", "the second step has started", isInStep("second"))

	r.stopWhileHealthy()
	r.saveObjects()
}

// joinExperiment gives a test and the network alpha the label and the owner that "kubectl posnet test --vary" gives to a run.
func (r *testEnv) joinExperiment(name string) {
	labels := map[string]string{v1alpha1.LabelExperiment: "study"}

	test := &v1alpha1.PosTest{ObjectMeta: r.objectMeta(name)}
	patch := client.MergeFrom(test.DeepCopy())
	test.Labels = labels
	if err := r.client.Patch(r.t.Context(), test, patch); err != nil {
		r.t.Fatal(err)
	}

	n := r.get("alpha")
	patch = client.MergeFrom(n.DeepCopy())
	n.Labels = labels
	n.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.TestKind, Name: name, UID: test.UID},
	}
	if err := r.client.Patch(r.t.Context(), n, patch); err != nil {
		r.t.Fatal(err)
	}
}
