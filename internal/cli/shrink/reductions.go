package shrink

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// reductions returns the tests that are smaller by one change. Those that save the most time come first.
func reductions(t *v1alpha1.PosTest, network *v1alpha1.PosNetworkSpec) []*v1alpha1.PosTestSpec {
	spec := &t.Spec
	var all []*v1alpha1.PosTestSpec
	variant := func() *v1alpha1.PosTestSpec {
		all = append(all, spec.DeepCopy())
		return all[len(all)-1]
	}

	for i, s := range t.Status.Steps[:min(len(spec.Steps), len(t.Status.Steps))] {
		// An unused time limit can be hours, which other attempts would have to simulate.
		if ample := 2*s.Duration.Round(time.Second) + time.Minute; ample < spec.Steps[i].For.Duration {
			variant().Steps[i].For.Duration = ample
		}
	}

	if len(spec.Steps) > 1 { // a test without steps gets a default one
		for i := range slices.Backward(spec.Steps) {
			if !hasEffects(&spec.Steps[i]) || !needsEffects(spec, i+1) {
				v := variant()
				v.Steps = slices.Delete(v.Steps, i, i+1)
			}
		}
	}

	if spec.Load != nil {
		variant().Load = nil
		for _, rate := range smaller(spec.Load.Rate, 1) {
			variant().Load.Rate = rate
		}
	}

	if spec.Always != "" {
		variant().Always = ""
	}

	nodes := topology.Validators(network)
	for i := range spec.Steps {
		s := &spec.Steps[i]
		reduceRequirements(s, func() *v1alpha1.TestStep { return &variant().Steps[i] })
		if needsEffects(spec, i) {
			continue
		}

		for _, fewer := range fewerEffects(s) {
			if expressionsOf(spec, s) == "" || keepsOutlook(s, fewer, nodes) {
				variant().Steps[i] = *fewer
			}
		}
	}
	return all
}

// reduceRequirements makes each change to a new copy of the step, which variant returns. Any until or after can
// fail in a time that is short enough, so they keep theirs.
func reduceRequirements(s *v1alpha1.TestStep, variant func() *v1alpha1.TestStep) {
	switch {
	case s.After != "":
		variant().After = ""
	case s.Until != "":
		v := variant()
		v.Until = ""
		v.For.Duration = time.Second
	default:
		for _, d := range smaller(s.For.Duration, time.Second) {
			variant().For.Duration = d
		}
	}

	if s.Always != "" {
		variant().Always = ""
	}
}

// smaller returns multiples of unit below a value: the unit, half of the value, and three quarters.
func smaller[T ~int32 | ~int64](value, unit T) []T {
	values := slices.Compact([]T{unit, value / 2 / unit * unit, value * 3 / 4 / unit * unit})
	return slices.DeleteFunc(values, func(v T) bool { return v < unit || v >= value })
}

func without[T any](list []T, i int) []T { return slices.Concat(list[:i], list[i+1:]) }

// Size describes how large a test is. A fault counts once for each validator that it names, and at least once.
func Size(t *v1alpha1.PosTest) string {
	faults := 0
	var length time.Duration
	for _, s := range t.Spec.Steps {
		length += s.For.Duration
		for _, f := range testfault.Of(&s) {
			faults += max(1, len(f.Validators))
		}
	}
	return fmt.Sprintf("steps: %d, faults: %d, seconds: %.0f", len(t.Spec.Steps), faults, length.Seconds())
}
