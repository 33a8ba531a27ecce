package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
)

const (
	// searchVariable has the first and the last seed of a search. Package suitetest reads it.
	searchVariable = "POSNET_TEST_SEARCH"

	// maxSeeds is the longest range that package suitetest accepts.
	maxSeeds = 1_000_000
)

// A search runs the seeded tests of some packages with more seeds than the tiers do.
type search struct {
	part
	seeds      int      // the default, which "make test-long" uses
	binaryArgs []string // for the test binaries

	// failsByChance marks tests whose verdict is only likely. "make test-long" gives them no new seeds.
	failsByChance bool
}

// searches are the parts of "make search". A package belongs to the first one that matches it.
var searches = []search{
	{part: part{"sim", []string{"node/sim"}}, seeds: 200},
	{part: part{"sim-operator", []string{"controllers/test/model"}}, seeds: 500},
	{part: part{"cluster-model", []string{"internal/testkits/convergetest"}}, seeds: 8},
	{part: part{"careless-user", []string{"controllers/test/apiserver"}}, seeds: 12},
	{part: part{"random-user", []string{"test/faults"}}, seeds: 18, binaryArgs: []string{"-users=6"}},
	{part: part{"random-visitor", []string{"test/page"}}, seeds: 6, binaryArgs: []string{"-rounds=4"}},
	{part: part{"simnet", []string{"internal/simnet", "internal/testkits/scenarios"}}, seeds: 20, failsByChance: true},
	{part: part{"figures", []string{"test/figures"}}, seeds: 30, failsByChance: true},
	{part: part{"full-lines", []string{"test/fullline"}}, seeds: 3, failsByChance: true},
	{part: part{"shrink", []string{"internal/cli/shrink"}}, seeds: 8, failsByChance: true},
	{part: part{"lab-checks", []string{"test/lab", "internal/cli/lab/..."}}, seeds: 3, failsByChance: true},
	{part: part{"units", []string{"..."}}, seeds: 100},
}

func findSearch(name string) (search, error) {
	var names []string
	for _, s := range searches {
		if s.name == name {
			return s, nil
		}
		names = append(names, s.name)
	}

	return search{}, fmt.Errorf("PART is %q: set it to one of %s", name, strings.Join(names, ", "))
}

// searchOf returns the name of the search of a package.
func searchOf(dir string) string {
	i := slices.IndexFunc(searches, func(s search) bool { return s.has(dir) })

	return searches[i].name // the last one matches all
}

// seedRange takes the values of SEED and SEEDS, and returns that of searchVariable. SEEDS may be empty.
func (s search) seedRange(seed, seeds string) (string, error) {
	first, err := strconv.ParseUint(seed, 10, 63) // the last seed then fits in 64 bits
	if err != nil {
		return "", fmt.Errorf("SEED is %q: set it to the first seed, an integer from 0 to 2^63-1", seed)
	}

	count := s.seeds
	if seeds != "" {
		if count, err = strconv.Atoi(seeds); err != nil || count < 1 || count > maxSeeds {
			return "", fmt.Errorf("SEEDS is %q: set it to the number of seeds, from 1 to %d", seeds, maxSeeds)
		}
	}
	return fmt.Sprintf("%d-%d", first, first+uint64(count)-1), nil
}

// jobs returns a job for each package of the search that has seeded tests.
func (s search) jobs(t tiers) (jobs []job, err error) {
	for _, path := range slices.Concat(t.first, t.second) {
		dir := strings.TrimPrefix(path, module)
		if searchOf(dir) != s.name {
			continue
		}

		j := job{dir: ".", packages: []string{path}, binaryArgs: s.binaryArgs}
		if j.tests, err = findSeededTests(dir); err != nil {
			return nil, err
		}
		if slices.Contains(t.apiServerUsers, path) {
			j.setup = []string{"bash", "hack/control-plane.sh"}
		}

		if len(j.tests) > 0 {
			jobs = append(jobs, j)
		}
	}
	return jobs, nil
}

// runSearch runs the seeded tests of a part in the sizes of the second tier.
func runSearch(ctx context.Context, out io.Writer, t tiers, name, seed, seeds string, testFlags []string) error {
	s, err := findSearch(name)
	if err != nil {
		return err
	}
	seedRange, err := s.seedRange(seed, seeds)
	if err != nil {
		return err
	}
	jobs, err := s.jobs(t)
	if err != nil {
		return err
	}

	fmt.Fprintf(out, "The search has the seeds %s.\n", seedRange)
	for _, j := range jobs {
		fmt.Fprintf(out, "%s: %s\n", strings.TrimPrefix(j.packages[0], module), strings.Join(j.tests, " "))
	}

	all := suite{stages: [][]job{jobs}, slowest: 20}.withEnv(fullVariable+"=1", searchVariable+"="+seedRange)
	_, err = runSuite(ctx, out, all.withFlags("-count=1").withFlags(testFlags...))
	return err
}
