package test

import (
	"cmp"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usage"
)

// maxTestRate is that of spec.load.rate.
const maxTestRate = 10_000

func isValidRate(rate int) bool { return rate >= 1 && rate <= maxTestRate }

func (f *testFlags) checkRate() error {
	switch {
	case !f.hasRateFlag:
	case !isValidRate(f.rate):
		return usage.Errorf("--rate %d is invalid: must be from 1 to %d", f.rate, maxTestRate)
	case f.random || f.conformance:
		return usage.Errorf("--rate cannot be combined with --random or --conformance, because they choose their own load")
	}
	return nil
}

// applyRate gives a test a load with the rate of --rate.
func (f *testFlags) applyRate(t *v1alpha1.PosTest) {
	if f.hasRateFlag {
		t.Spec.Load = cmp.Or(t.Spec.Load, &v1alpha1.TestLoad{})
		t.Spec.Load.Rate = int32(f.rate)
	}
}
