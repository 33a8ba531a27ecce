package shrink

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/simnet"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestReductions(t *testing.T) {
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
		{"steps: [{for: 1s}, {after: jailed.carol}]", "steps: [{after: jailed.carol}]", true},
		{"steps: [{after: jailed.carol}, {stop: [bob]}]", "steps: [{after: jailed.carol}, {}]", true},
		{"steps: [{for: 1s}, {stop: [carol], until: jailed.carol}]", "steps: [{for: 1s}]", true},
		{"steps: [{after: jailed.bob}, {stop: [carol]}, {for: 1s}]", "steps: [{after: jailed.bob}, {for: 1s}]", true},
		{"steps: [{stop: [bob]}]", "steps: [{}]", true},
		{"steps: [{stop: [carol], until: blocks > 2}]", "steps: [{until: blocks > 2}]", true},
		{"steps: [{delay: {by: 8ms}}]", "steps: [{delay: {by: 4ms}}]", true},
	} {
		want := parseSpec(t, tt.to)
		all := reductions(&v1alpha1.PosTest{Spec: *parseSpec(t, tt.from)}, threeValidators(t))

		isWanted := func(spec *v1alpha1.PosTestSpec) bool { return reflect.DeepEqual(spec, want) }
		if got := slices.ContainsFunc(all, isWanted); got != tt.isAllowed {
			t.Errorf("from %s to %s: got %v", tt.from, tt.to, got)
		}
	}
}

func TestAllReductionsInTheirOrder(t *testing.T) {
	for name, tt := range map[string]struct {
		from string
		want []string
	}{
		"the only step stays":  {"steps: [{for: 1s}]", nil},
		"later steps go first": {"steps: [{name: a}, {name: b}]", []string{"steps: [{name: a}]", "steps: [{name: b}]"}},
		"a duration":           {"steps: [{for: 4s}]", []string{"steps: [{for: 1s}]", "steps: [{for: 2s}]", "steps: [{for: 3s}]"}},
		"the load":             {"load: {rate: 3}", []string{"", "load: {rate: 1}", "load: {rate: 2}"}},
		"until keeps its time limit, or goes with it": {"steps: [{until: lag < 2, for: 9s}]", []string{"steps: [{for: 1s}]"}},
		"after goes before until":                     {"steps: [{until: lag < 2, after: lag < 3}]", []string{"steps: [{until: lag < 2}]"}},
		"always of a step":                            {"steps: [{always: lag < 2}]", []string{"steps: [{}]"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := reductions(&v1alpha1.PosTest{Spec: *parseSpec(t, tt.from)}, threeValidators(t))
			if len(got) != len(tt.want) {
				t.Fatalf("got\n%swant %q", toYAML(t, got), tt.want)
			}

			for i, want := range tt.want {
				wantSpec(t, got[i], want)
			}
		})
	}
}

func TestTimeLimitShrinksToTwiceTheUsedTimeAndAMinute(t *testing.T) {
	for limit, want := range map[string]string{
		"81s": "steps: [{until: lag < 2, for: 80s}]",
		"80s": "steps: [{for: 1s}]", // the next reduction
	} {
		test := parse[v1alpha1.PosTest](t, "spec: {steps: [{until: lag < 2, for: "+limit+"}]}, status: {steps: [{duration: 10.2s}, {}]}")
		wantSpec(t, reductions(test, threeValidators(t))[0], want)
	}
}

func TestSmallerValuesAreMultiplesOfTheUnit(t *testing.T) {
	const s = time.Second

	for value, want := range map[time.Duration][]time.Duration{
		0: nil, s: nil, s + 1: {s}, 2 * s: {s}, 7 * s: {s, 3 * s, 5 * s}, 100 * s: {s, 50 * s, 75 * s},
	} {
		if got := smaller(value, s); !slices.Equal(got, want) {
			t.Errorf("below %v: got %v, want %v", value, got, want)
		}
	}
}

func TestSizeCountsAFaultForEachValidator(t *testing.T) {
	spec := parseSpec(t, "steps: [{stop: [alice, bob], delay: {by: 1s}, for: 1m}, {censor: [carol], for: 5s}, {}]")

	if got, want := Size(&v1alpha1.PosTest{Spec: *spec}), "steps: 3, faults: 4, seconds: 65"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Otherwise, shrinking could replace a defect with a mistake in the test.
func TestCorrectNetworkPassesReductions(t *testing.T) {
	suitetest.FullOnly(t, "simulations of all reductions of random tests")

	o := load(t, "[]")
	for o.Seed = 1; o.Seed <= 3; o.Seed++ {
		random := simnet.RandomTest(o.Network, o.Seed)
		for _, step := range random.Spec.Steps {
			single := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Network: "net", Steps: []v1alpha1.TestStep{step}}}
			for _, spec := range reductions(single, &o.Network.Spec) {
				o.Test = &v1alpha1.PosTest{ObjectMeta: random.ObjectMeta, Spec: *spec}
				if len(step.Censor) > 0 || plan.CheckTest(o.Test, o.Network) != nil { // censor needs a load
					continue
				}

				if err := simnet.Run(t.Context(), o); err != nil || o.Test.Status.Verdict == v1alpha1.VerdictFailed {
					t.Errorf("seed %d: from %+v to %+v: %v, %s", o.Seed, step, spec, err, o.Test.Status.Cause)
				}
			}
		}
	}
}
