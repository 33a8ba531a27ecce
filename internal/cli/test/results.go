package test

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// maxReportedSeeds limits the seeds of a test whose results stay in memory until --output prints them. Each takes about
// a kilobyte per step. Further seeds still run, and count for the verdict.
const maxReportedSeeds = 10_000

// reportedSeeds returns how many seeds get results, from the first one on.
func (f *testFlags) reportedSeeds() int {
	if f.Output == "" || !f.simulate || !f.hasSeedsFlag {
		return 0
	}
	return min(f.seeds, maxReportedSeeds)
}

// resultsOf returns the results of a test that has run with a seed, if they are reported.
func (f *testFlags) resultsOf(t *v1alpha1.PosTest, seed uint64) []testreport.StepResult {
	if seed-f.seed >= uint64(f.reportedSeeds()) {
		return nil
	}
	return testreport.ResultsOf(t, seed)
}

// warnOfOmittedResults precedes the run, so that the user can still split it.
func (f *testFlags) warnOfOmittedResults() {
	if reported := f.reportedSeeds(); reported > 0 && reported < f.seeds {
		Warn(f.errs, fmt.Sprintf("status.results will have only the first %d seeds: for the others, run again with --seed %d",
			reported, f.seed+uint64(reported)))
	}
}

// orderedResults returns the results by seed, up to the one that did not pass. Which later seeds have run depends on
// the number of cores.
func (s *seedSearch) orderedResults() []testreport.StepResult {
	results := slices.DeleteFunc(s.results, func(r testreport.StepResult) bool { return s.failed != nil && r.Seed > s.failedSeed })
	slices.SortStableFunc(results, func(a, b testreport.StepResult) int { return cmp.Compare(a.Seed, b.Seed) })

	return results
}
