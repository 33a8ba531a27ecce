package suitetest

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
)

// SearchVariable is the environment variable with the first and the last seed of a search, such as "100-199".
// "make search" sets it, and so does the command that replays a seed.
const SearchVariable = "POSNET_TEST_SEARCH"

// IsSearch reports whether a search has chosen the seeds. They can be too few to reach each case of a test.
func IsSearch() bool {
	return os.Getenv(SearchVariable) != ""
}

// IsReplay reports whether a search has only one seed, whose trace is then worth printing.
func IsReplay() bool {
	first, last, _ := strings.Cut(os.Getenv(SearchVariable), "-")

	return IsSearch() && first == last
}

// Seeds returns the seeds of a random test: quick ones in the first tier and full ones in the second, from FirstSeed on.
// A search replaces them with its own. "make search" selects each test that calls Seeds or SeedsFrom, also through
// other functions of its package. Run each seed with RunSeed.
func Seeds(t testing.TB, quick, full uint64) []uint64 {
	t.Helper()

	return SeedsFrom(t, FirstSeed(t), quick, full)
}

// SeedsFrom is like Seeds, but the tiers begin at first. With a constant, only a search tries new seeds.
func SeedsFrom(t testing.TB, first, quick, full uint64) []uint64 {
	t.Helper()

	count := quick
	if IsSearch() {
		first, count = searchedSeeds(t)
	} else if full != quick {
		count = ByTier(t, quick, full)
	}

	seeds := make([]uint64, count)
	for i := range count {
		seeds[i] = first + i
	}
	return seeds
}

func searchedSeeds(t testing.TB) (first, count uint64) {
	t.Helper()

	text := os.Getenv(SearchVariable)
	firstText, lastText, _ := strings.Cut(text, "-")
	first, firstErr := strconv.ParseUint(firstText, 10, 64)
	last, lastErr := strconv.ParseUint(lastText, 10, 64)

	isRange := firstErr == nil && lastErr == nil && first <= last
	if !isRange || last-first >= seedsPerRange {
		t.Fatalf("%s is %q: set it to a range of at most %d seeds, such as 100-199", SearchVariable, text, seedsPerRange)
	}
	return first, last - first + 1
}

// RunSeed runs a subtest that has the seed as its name. If that fails, it logs the command that replays only this seed.
// Several goroutines may call it at once.
func RunSeed(t *testing.T, seed uint64, test func(t *testing.T)) {
	t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
		t.Cleanup(func() {
			if t.Failed() {
				t.Log(replayLine(t.Name(), fmt.Sprintf("%s=%d-%[2]d", SearchVariable, seed)))
			}
		})

		test(t)
	})
}
