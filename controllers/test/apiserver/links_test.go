package apiserver

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

// alice commits alone, so bob has a block with its transfer only after a whole round trip.
func TestLatencyByRegionInACluster(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	const validators = "  validators: [{name: alice, stake: 1000000, region: us-east}, {name: bob, stake: 1, region: australia}]\n"
	r.apply("alpha", validators+activeBuilder)
	r.awaitReady("alpha")

	r.createTest("far", "  network: alpha\n  load: {rate: 20}\n  steps: [{name: one, for: 1h}]\n")
	r.awaitTest("far", "both regions have a latency", func(s *v1alpha1.PosTestStatus) bool {
		r.clock.Step(100 * time.Millisecond)
		if len(s.Steps) == 0 || len(s.Steps[0].LatencyByRegion) != 2 {
			return false
		}

		near, far := s.Steps[0].LatencyByRegion[0], s.Steps[0].LatencyByRegion[1]
		return near.Committed > 0 && far.Committed > 0 && far.Region == "australia" && far.P50.Duration >= 201*time.Millisecond
	})
}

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
    - name: two
      apply: {regions: [{name: europe, roundTrips: {us-east: 10ms}}]}
      until: "blocks >= 1"
`)
	r.awaitVerdict("move", v1alpha1.VerdictPassed, "")

	if v := r.awaitReady("alpha").Status.ValidatorStatuses; v[0].Region != "europe" || v[1].Region != "lab" {
		t.Errorf("the statuses are %+v", v)
	}
	r.assertPodsUnchanged("alpha", before)
}

func TestStepsChangeAndRemoveBandwidths(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", "  validators: [{name: alice, stake: 5, bandwidth: 1Gbit}, {name: bob, stake: 5}]\n"+activeBuilder)
	r.awaitReady("alpha")
	before := r.pods("alpha")

	r.createTest("swap", `
  network: alpha
  steps:
    - {name: one, apply: {validators: [{name: bob, bandwidth: 20Mbps}]}, until: "blocks >= 1"}
    - {name: two, apply: {validators: [{name: alice, bandwidth: null}]}, until: "blocks >= 1"}
`)
	r.awaitVerdict("swap", v1alpha1.VerdictPassed, "")

	if v := r.awaitReady("alpha").Status.ValidatorStatuses; v[0].Bandwidth != "" || v[1].Bandwidth != "20Mbit" {
		t.Errorf("the statuses are %+v", v)
	}
	r.assertPodsUnchanged("alpha", before)
}

func TestPluginKeepsTheNullOfAStep(t *testing.T) {
	t.Parallel()
	r := newTestEnv(t)
	r.apply("alpha", "  validators: [{name: alice, stake: 5, bandwidth: 1Gbit}, {name: bob, stake: 5}]\n"+activeBuilder)
	r.awaitReady("alpha")

	const test = `{apiVersion: posnet.dev/v1alpha1, kind: PosTest, metadata: {name: free},
  spec: {network: alpha, steps: [{name: a, apply: {validators: [{name: alice, bandwidth: null}]}, until: "blocks >= 1"}]}}`
	s := r.newShell()
	s.run("echo '" + test + "' >test.yaml")
	s.run("kubectl posnet test -f test.yaml --namespace " + r.namespace)

	if v := r.awaitReady("alpha").Status.ValidatorStatuses; v[0].Bandwidth != "" {
		t.Errorf("the statuses are %+v", v)
	}
}
