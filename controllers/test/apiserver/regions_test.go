package apiserver

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

// The network is ready only when its real nodes report the hash of the operator's regions.
func TestRegionsChangeWithoutRestart(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", "  validators: [{name: alice, stake: 5, region: europe}, {name: bob, stake: 5, region: us-east}]\n"+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")

	r.createTest("move", `
  network: alpha
  steps:
    - name: one
      apply: {validators: [{name: bob, region: lab}], regions: [{name: lab, roundTrips: {europe: 40ms}}]}
      until: "blocks >= 1"
`)
	r.awaitVerdict("move", v1alpha1.VerdictPassed, "")

	if v := r.awaitReady("alpha").Status.ValidatorStatuses; v[0].Region != "europe" || v[1].Region != "lab" {
		t.Errorf("the statuses are %+v", v)
	}
	r.assertPodsUnchanged("alpha", before)
}
