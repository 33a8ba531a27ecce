package test

import (
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/simnet"
)

// Both validators must vote for the block that removes one of them, although the spec no longer has its region.
func TestSimulatedValidatorKeepsItsDistanceWhileItLeaves(t *testing.T) {
	const (
		roundTrip = time.Second
		network   = `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: net}, spec: {
  validators: [{name: node, stake: 1, region: wide, replicas: 2}], regions: [{name: wide, roundTrips: {wide: 1s}}],
  builder: {when: "pool.size >= 1"}, consensus: {minBlockInterval: 10ms}}}`
		test = `{network: net, steps: [{name: leave, apply: {validators: [{name: node, replicas: 1}]}, until: "true", for: 1m}]}`
	)

	o := simnet.Options{Test: &v1alpha1.PosTest{}, Seed: 1, PollInterval: 50 * time.Millisecond}
	var err error
	if o.Network, err = manifest.Read("net", strings.NewReader(network)); err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict([]byte(test), &o.Test.Spec); err != nil {
		t.Fatal(err)
	}

	if err := simnet.Run(t.Context(), o); err != nil || o.Test.Status.Verdict != v1alpha1.VerdictPassed {
		t.Fatalf("the test has not passed: %v, %+v", err, o.Test.Status.Conditions)
	}

	// The proposal, the prevotes and the precommits each take half a round trip.
	step := o.Test.Status.Steps[0]
	if took := step.EndTime.Sub(step.RequestTime.Time); took < 3*roundTrip/2 {
		t.Errorf("the validator has left after %v, with a round trip of %v", took, roundTrip)
	}
}
