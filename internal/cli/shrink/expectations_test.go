package shrink

import (
	"testing"

	"github.com/posnet/posnet/internal/manifest/topology"
)

func TestOutlook(t *testing.T) {
	nodes := topology.Validators(threeValidators(t))

	for faults, want := range map[string]outlook{
		"":                             {commits: true},
		"stop: [carol]":                {commits: true},
		"partition: [[carol]]":         {commits: true},
		"partition: [[alice, bob]]":    {commits: true},
		"stop: [bob]":                  {halts: true},
		"withhold: [bob]":              {halts: true},
		"partition: [[alice], [bob]]":  {halts: true},
		"equivocate: [bob]":            {},
		"censor: [bob], stop: [carol]": {},
	} {
		if got := outlookOf(parse[step](t, faults), nodes); got != want {
			t.Errorf("with %q, got %+v, want %+v", faults, got, want)
		}
	}
}

func TestReducedStepMustKeepEachPromise(t *testing.T) {
	const commits, halts, neither = "stop: [carol]", "stop: [bob]", "equivocate: [bob]"
	nodes := topology.Validators(threeValidators(t))

	for _, tt := range []struct {
		from, to string
		want     bool
	}{
		{commits, commits, true},
		{commits, neither, false},
		{halts, halts, true},
		{halts, neither, false},
		{neither, commits, true},
		{neither, halts, true},
	} {
		if got := keepsOutlook(parse[step](t, tt.from), parse[step](t, tt.to), nodes); got != tt.want {
			t.Errorf("from %q to %q: got %v", tt.from, tt.to, got)
		}
	}
}

func TestNeedsEffects(t *testing.T) {
	const stake = "[{account: dev0, validator: bob}]"

	for name, tt := range map[string]struct {
		spec string
		want bool // from the second step on
	}{
		"terms of progress":     {`steps: [{}, {stop: [bob], until: "height > 2 && load.p99 < duration('1s') || true"}]`, false},
		"another term in until": {"steps: [{}, {until: jailed.bob}]", true},
		"in always":             {"steps: [{}, {always: jailed.bob}]", true},
		"in after":              {"steps: [{}, {after: jailed.bob}]", true},
		"in the test's always":  {"always: jailed.bob, steps: [{}, {}]", true},
		"in a later step":       {"steps: [{}, {}, {until: jailed.bob}]", true},
		"in an earlier step":    {"steps: [{until: jailed.bob}, {}]", false},

		"a fault after an edit":         {"steps: [{apply: {}}, {stop: [bob], until: lag < 2}]", true},
		"a fault after a delegation":    {"steps: [{delegate: " + stake + "}, {stop: [bob], until: lag < 2}]", true},
		"a fault after an undelegation": {"steps: [{undelegate: " + stake + "}, {stop: [bob], until: lag < 2}]", true},
		"a fault after both": {
			"steps: [{delegate: " + stake + ", undelegate: " + stake + "}, {stop: [bob], until: lag < 2}]", true,
		},
		"a fault without an expression": {"steps: [{apply: {}}, {stop: [bob]}]", false},
		"an edit without a fault":       {"steps: [{apply: {}}, {until: lag < 2}]", false},
	} {
		if got := needsEffects(parseSpec(t, tt.spec), 1); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
