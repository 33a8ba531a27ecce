package test

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
)

// maxReportedSeeds limits the seeds of a test whose results stay in memory until they are written. Each takes about
// a kilobyte per step. Further seeds still run, and count for the verdict.
const maxReportedSeeds = 10_000

// reportedSeeds returns how many seeds get results, from the first one on.
func (f *testFlags) reportedSeeds() int {
	if isWanted := f.Output != "" || f.csv != ""; !isWanted || !f.simulate || !f.hasSeedsFlag {
		return 0
	}
	return min(f.seeds, maxReportedSeeds)
}

// resultsOf returns the results of a test that has run with a seed, if they are reported.
func (f *testFlags) resultsOf(t *v1alpha1.PosTest, seed uint64) []experiment.Row {
	if seed-f.seed >= uint64(f.reportedSeeds()) {
		return nil
	}
	return experiment.RowsOf(t, &seed)
}

// warnOfOmittedResults precedes the run, so that the user can still split it.
func (f *testFlags) warnOfOmittedResults() {
	if reported := f.reportedSeeds(); reported > 0 && reported < f.seeds {
		Warn(f.errs, fmt.Sprintf("the results will have only the first %d seeds: for the others, run again with --seed %d",
			reported, f.seed+uint64(reported)))
	}
}

// orderedResults returns the results by seed, up to the one that did not pass. Which later seeds have run depends on
// the number of cores.
func (s *seedSearch) orderedResults() []experiment.Row {
	isAfterFailure := func(r experiment.Row) bool { return s.failed != nil && *r.Seed > s.failedSeed }
	results := slices.DeleteFunc(slices.Clone(s.results), isAfterFailure)
	slices.SortStableFunc(results, func(a, b experiment.Row) int { return cmp.Compare(*a.Seed, *b.Seed) })

	return results
}
