package test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestResultsAreLimited(t *testing.T) {
	const firstSeed = 7
	test := &v1alpha1.PosTest{Status: v1alpha1.PosTestStatus{Steps: []v1alpha1.TestStepStatus{{Name: "a"}}}}

	var warnings strings.Builder
	f := &testFlags{errs: &warnings}
	f.simulationFlags = simulationFlags{simulate: true, seed: firstSeed, seeds: 2 * maxReportedSeeds, hasSeedsFlag: true}

	countResults := func() (count int) {
		for i := range uint64(f.seeds) {
			count += len(f.resultsOf(test, firstSeed+i))
		}
		f.warnOfOmittedResults()
		return count
	}

	if got := countResults(); got != 0 || warnings.Len() > 0 {
		t.Errorf("without --output, %d results are kept, with the warnings %q", got, &warnings)
	}

	f.Output = "json"
	if got := countResults(); got != maxReportedSeeds || !strings.Contains(warnings.String(), "--seed 10007") {
		t.Errorf("%d results are kept, with the warnings %q", got, &warnings)
	}
}
