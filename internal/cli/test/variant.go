package test

import (
	"reflect"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/usage"
)

// variant is a test with one combination of --vary.
type variant struct {
	testCase
	levels experiment.Levels
}

// loadVariants checks all combinations, and returns those of each test.
func (s suite) loadVariants(d driver) (tests [][]variant, err error) {
	factors, traits := s.design.factors, d.traits()
	combinations := experiment.Combine(factors)

	for _, levels := range combinations {
		var cases []testCase
		settings, err := s.settings.with(factors, levels, s.errs)
		if err == nil {
			cases, err = loadCases(s.source, settings, d)
		}
		if err != nil && len(factors) == 0 {
			return nil, err
		}
		if err != nil {
			return nil, usage.Errorf("--vary with %.300s: %v", experiment.Describe(factors, levels), err)
		}

		if tests == nil {
			tests = make([][]variant, len(cases))
		}
		if traits.rounds > maxReportedSeeds/len(combinations)/len(cases) {
			return nil, usage.Errorf("%s with %s and %s are more than %d runs: use fewer values or %ss",
				printable.Count(len(cases), "test"), printable.Count(len(combinations), "combination"),
				printable.Count(traits.rounds, traits.roundNoun()), maxReportedSeeds, traits.roundNoun())
		}

		for i, c := range cases {
			if len(tests[i]) > 0 {
				c.shareWith(tests[i][0].testCase)
			}
			tests[i] = append(tests[i], variant{c, levels})
		}
	}

	for _, variants := range tests {
		if err := checkEffects(factors, variants, d); err != nil {
			return nil, err
		}
		if err := checkReplicas(variants); err != nil {
			return nil, err
		}
	}
	return tests, nil
}

// shareWith replaces the parts of a case that equal those of another. A manifest can have megabytes, and a thousand
// variants differ in a few of its fields. No run changes these parts.
func (c *testCase) shareWith(other testCase) {
	share := func(own, others reflect.Value) {
		if reflect.DeepEqual(own.Interface(), others.Interface()) {
			own.Set(others)
		}
	}

	spec, otherSpec := reflect.ValueOf(&c.network.Spec).Elem(), reflect.ValueOf(other.network.Spec)
	for i := range spec.NumField() {
		share(spec.Field(i), otherSpec.Field(i))
	}
	share(reflect.ValueOf(&c.snapshots).Elem(), reflect.ValueOf(other.snapshots))

	c.network.ObjectMeta = other.network.ObjectMeta
	c.objects = other.objects
}
