package shrink

import (
	"reflect"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/devnet/simulation"
	"github.com/posnet/posnet/devnet/testdriver"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestReductions(t *testing.T) {
	network := load(t, "[]").Network
	parse := func(text string) (spec v1alpha1.PosTestSpec) {
		if err := yaml.UnmarshalStrict([]byte("{"+text+"}"), &spec); err != nil {
			t.Fatal(err)
		}
		return spec
	}

	const delegation = "delegate: [{account: dev0, validator: bob, amount: 5}]"
	for _, tt := range []struct {
		from, to  string
		isAllowed bool
	}{
		{"steps: [{cut: [{from: [alice, bob], to: [carol]}]}]", "steps: [{cut: [{from: [bob], to: [carol]}]}]", true},
		{"steps: [{cut: [{from: [alice]}, {to: [bob]}]}]", "steps: [{cut: [{to: [bob]}]}]", true},
		{"steps: [{cut: [{from: [alice], to: [bob]}]}]", "steps: [{}]", true},
		{"steps: [{cut: [{from: [alice], to: [bob]}]}]", "steps: [{cut: [{from: [alice]}]}]", false},
		{"steps: [{delay: {by: 1s, validators: [bob]}}]", "steps: [{delay: {by: 1s}}]", false},
		{"steps: [{partition: [[alice], [bob]]}]", "steps: [{partition: [[bob]]}]", true},
		{"steps: [{partition: [[alice, bob]], until: lag < 2}]", "steps: [{partition: [[bob]], until: lag < 2}]", false},
		{"always: blocks < 2, steps: [{stop: [bob]}]", "steps: [{stop: [bob]}]", true},
		{"always: blocks < 2, steps: [{stop: [bob]}]", "always: blocks < 2, steps: [{}]", false},
		{"steps: [{after: blocks > 2, for: 9s}]", "steps: [{for: 9s}]", true},
		{"steps: [{after: blocks > 2, for: 9s}]", "steps: [{after: blocks > 2, for: 1s}]", false},
		{"steps: [{" + delegation + "}]", "steps: [{}]", true},
		{"steps: [{" + delegation + ", after: stake.bob > 40}]", "steps: [{after: stake.bob > 40}]", false},
		{"steps: [{stop: [carol]}, {after: jailed.carol}]", "steps: [{}, {after: jailed.carol}]", false},
		{"steps: [{stop: [carol]}, {after: jailed.carol}]", "steps: [{after: jailed.carol}]", false},
	} {
		want := parse(tt.to)
		all := reductions(&v1alpha1.PosTest{Spec: parse(tt.from)}, &network.Spec)

		isWanted := func(spec *v1alpha1.PosTestSpec) bool { return reflect.DeepEqual(*spec, want) }
		if got := slices.ContainsFunc(all, isWanted); got != tt.isAllowed {
			t.Errorf("from %s to %s: got %v", tt.from, tt.to, got)
		}
	}
}

// Otherwise, shrinking could replace a defect with a mistake in the test.
func TestCorrectNetworkPassesReductions(t *testing.T) {
	suitetest.FullOnly(t, "simulations of all reductions of random tests")

	o := load(t, "[]")
	for o.Seed = 1; o.Seed <= 3; o.Seed++ {
		random := simulation.RandomTest(o.Network, o.Seed)
		for _, step := range random.Spec.Steps {
			single := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "net", Steps: []v1alpha1.TestStep{step}}}
			for _, spec := range reductions(single, &o.Network.Spec) {
				o.Test = &v1alpha1.PosTest{ObjectMeta: random.ObjectMeta, Spec: *spec}
				if len(step.Censor) > 0 || testdriver.Check(o.Test, o.Network) != nil { // censor needs a load
					continue
				}

				if err := simulation.Run(t.Context(), o); err != nil || o.Test.Status.Verdict == v1alpha1.VerdictFailed {
					t.Errorf("seed %d: from %+v to %+v: %v, %s", o.Seed, step, spec, err, o.Test.Status.Cause)
				}
			}
		}
	}
}
