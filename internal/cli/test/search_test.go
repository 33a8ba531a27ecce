package test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestResultsAreLimited(t *testing.T) {
	const seeds = 2 * maxReportedSeeds
	test := &v1alpha1.PosTest{Status: v1alpha1.PosTestStatus{Steps: []v1alpha1.TestStepStatus{{Name: "a"}}}}

	var warnings strings.Builder
	countResults := func(args ...string) (count int) {
		args = append(args, "-f", "../../../config/samples/dev.yaml", "--simulate", "--seed", "7", "--seeds", strconv.Itoa(seeds))
		_, d := parseArgs(t, &warnings, args...)

		s := newSeedSearch(d.(simulatorDriver), testCase{}, nil)
		for round := range seeds {
			count += len(s.rowsOf(test, round))
		}
		return count
	}

	if got := countResults(); got != 0 || warnings.Len() > 0 {
		t.Errorf("without --output, %d results are kept, with the warnings %q", got, &warnings)
	}

	for _, flag := range []string{"--output=json", "--csv=rows.csv"} {
		warnings.Reset()
		if got := countResults(flag); got != maxReportedSeeds || !strings.Contains(warnings.String(), "--seed 10007") {
			t.Errorf("with %s, %d results are kept, with the warnings %q", flag, got, &warnings)
		}
	}
}
