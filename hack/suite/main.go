// Command suite runs the tiers of tests and prints a summary of each, with the packages of gotestsum:
//
//	go run -C hack/suite . first [-seed N] [-- FLAGS]                            # flags for "go test"
//	go run -C hack/suite . both [-seed N] [-cover DIR] [-part NAME] [-- FLAGS]   # seed and flags of the second tier
//	go run -C hack/suite . long [-seed N] [-part NAMES]
//	go run -C hack/suite . search -part NAME [-seed N] [-seeds N] [-- FLAGS]
//	go run -C hack/suite . race [-seed N]
//	go run -C hack/suite . jitter [-seed N] [ARGUMENTS]                          # packages and flags for "go test"
//	go run -C hack/suite . mutants [-seed N] [-sample N] [PATHS]                 # of packages or files
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

// root is the top directory of the repository.
const root = "../.."

func main() {
	if err := run(os.Args[1:]); err != nil {
		if !errors.Is(err, errTestsFailed) { // the summary has reported it
			fmt.Fprintln(os.Stderr, "suite:", err)
		}
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) == 0 {
		return errors.New("a command is required: first, both, long, search, race, jitter or mutants")
	}

	flags := flag.NewFlagSet(args[0], flag.ExitOnError)
	seed := flags.String("seed", defaultSeed, "seed of the random tests; in a search, the first one")
	seeds := flags.String("seeds", "", "number of seeds of a search; by default, that of its part")
	coverDir := flags.String("cover", "", "write coverage data, also of child processes, to this `directory`")
	partName := flags.String("part", "", "run only this part of the second tier or of the searches, or these parts of the long tests")
	sample := flags.Int("sample", 40, "number of mutants per package")
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}

	if err := os.Chdir(root); err != nil {
		return err
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	t, err := listTiers(ctx)
	if err != nil {
		return err
	}
	if err := checkLists(t); err != nil {
		return err
	}

	switch args[0] {
	case "first":
		_, err = runSuite(ctx, os.Stdout, t.firstSuite().withSeed(*seed).withFlags(flags.Args()...))
	case "both":
		if t, err = t.of(*partName); err == nil {
			err = runBothTiers(ctx, t, *seed, *coverDir, flags.Args())
		}
	case "long":
		var parts []longPart
		if parts, err = selectParts(longGroups(), *partName); err == nil {
			err = runLong(ctx, os.Stdout, parts, *seed)
		}
	case "search":
		err = runSearch(ctx, os.Stdout, t, *partName, *seed, *seeds, flags.Args())
	case "race":
		_, err = runSuite(ctx, os.Stdout, suite{stages: [][]job{raceJobs()}}.withSeed(*seed))
	case "jitter":
		err = runWithJitter(ctx, t, *seed, flags.Args())
	case "mutants":
		err = runMutants(ctx, *seed, *sample, flags.Args())
	default:
		err = fmt.Errorf("unknown command %q: use first, both, long, search, race, jitter or mutants", args[0])
	}
	return err
}

// runBothTiers begins with the first tier and its long tests, whose output names the tests that continue in the second.
// In .ci/run, that output comes from the test cache.
func runBothTiers(ctx context.Context, t tiers, seed, coverDir string, testFlags []string) error {
	var deferred deferredTests
	if len(t.first) > 0 {
		first := t.firstSuite().withFlags(selectAll).withSeed(defaultSeed).withCoverage(coverDir)
		first.omittedPackages = 0

		var err error
		if deferred, err = runSuite(ctx, os.Stdout, first); err != nil {
			return err
		}
	}

	fmt.Printf("\nThe second tier has the seed %s.\n", seed)
	_, err := runSuite(ctx, os.Stdout, t.secondSuite(deferred).withSeed(seed).withCoverage(coverDir).withFlags(testFlags...))
	return err
}

// runWithJitter runs the given packages, or else the first tier, with random pauses.
func runWithJitter(ctx context.Context, t tiers, seed string, packages []string) error {
	dir, err := os.MkdirTemp("", "posnet-jitter-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover temporary directory does not fail the tests

	overlay, err := writeJitterOverlay(".", dir)
	if err != nil {
		return fmt.Errorf("add pauses to the source: %w", err)
	}

	j := mainModule(t.first...)
	if len(packages) > 0 {
		j.packages = packages
	}
	_, err = runSuite(ctx, os.Stdout, jitterSuite(j, overlay).withSeed(seed))
	return err
}
