package test

import (
	"cmp"
	"context"
	"reflect"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/simnet"
)

// variant is a test with one combination of --vary.
type variant struct {
	testCase
	flags  *testFlags
	levels experiment.Levels
}

// loadVariants checks all combinations, and returns those of each test.
func (f *testFlags) loadVariants(factors []experiment.Factor) (tests [][]variant, err error) {
	if !f.isBuiltIn { // no setting is to blame for an invalid file
		if _, err := f.readFiles(); err != nil {
			return nil, err
		}
	}
	f.errs = distinctWriter{f.errs, map[string]bool{}}

	combinations := experiment.Combine(factors)
	for _, levels := range combinations {
		var cases []testCase
		flags, err := f.with(factors, levels)
		if err == nil {
			cases, err = flags.loadCases(f.errs)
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
		if f.repeats() > maxReportedSeeds/len(combinations)/len(cases) {
			return nil, usage.Errorf("%s with %s and %s are more than %d runs: use fewer values or %ss",
				printable.Count(len(cases), "test"), printable.Count(len(combinations), "combination"),
				printable.Count(f.repeats(), f.repeatNoun()), maxReportedSeeds, f.repeatNoun())
		}

		for i, c := range cases {
			if len(tests[i]) > 0 {
				c.shareWith(tests[i][0].testCase)
			}
			tests[i] = append(tests[i], variant{c, flags, levels})
		}
	}

	for _, variants := range tests {
		if err := cmp.Or(checkEffects(factors, variants), pinGenerator(variants)); err != nil {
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
	share(reflect.ValueOf(&c.snapshot).Elem(), reflect.ValueOf(other.snapshot))

	c.network.ObjectMeta = other.network.ObjectMeta
	c.objects = other.objects
}

// simulateVariant is the variantRunner of the simulator. All variants use the same seeds.
func simulateVariant(ctx context.Context, v variant, round int, _ *testreport.Progress) (*testreport.Run, error) {
	seed := v.seed(round)
	o := v.flags.simulation(v.testCase, seed)

	r := v.flags.newRun(o.Test, seed)
	if err := simnet.Run(ctx, o); err != nil {
		r.Abort(err.Error())
	}
	return r, nil
}

func (v variant) seed(round int) uint64 { return v.flags.seed + uint64(round) }

// runVariantProcesses is the variantRunner with a process for each node.
func runVariantProcesses(ctx context.Context, v variant, _ int, p *testreport.Progress) (*testreport.Run, error) {
	v.network = v.network.DeepCopy() // later rounds need it unchanged

	r := v.flags.newRun(v.test.DeepCopy(), v.flags.seed)
	if err := v.flags.runProcesses(ctx, v.testCase, r, p); err != nil {
		r.Abort(err.Error())
	}
	return r, nil
}
