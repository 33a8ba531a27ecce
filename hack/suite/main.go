// Command suite runs the tests of all modules and prints one summary, with the packages of gotestsum. The Makefile
// calls it, and sets the tier and the seed in the environment:
//
//	go run -C hack/suite . plan [-full]             # what has to be fetched or compiled
//	go run -C hack/suite . run [-full] [-cover DIR]
//	go run -C hack/suite . race
//	go run -C hack/suite . jitter [ARGUMENTS]       # packages and flags for "go test"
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
		return errors.New("a command is required: plan, run, race or jitter")
	}

	flags := flag.NewFlagSet(args[0], flag.ExitOnError)
	isFull := flags.Bool("full", false, "include the second tier")
	coverDir := flags.String("cover", "", "write coverage data, also of child processes, to this `directory`")
	if err := flags.Parse(args[1:]); err != nil {
		return err
	}

	if err := os.Chdir(root); err != nil {
		return err
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	s := newSuite(*isFull)
	switch args[0] {
	case "plan":
		return printPlan(ctx, os.Stdout, s)
	case "race":
		s = suite{stages: [][]job{{raceJob}}}
	case "jitter":
		return runWithJitter(ctx, flags.Args())
	case "run":
		if *coverDir != "" {
			s = s.withCoverage(*coverDir)
		}
	default:
		return fmt.Errorf("unknown command %q: use plan, run, race or jitter", args[0])
	}
	return runSuite(ctx, os.Stdout, s)
}

// runWithJitter runs the given packages, or else the first tier of the main module, with random pauses.
func runWithJitter(ctx context.Context, packages []string) error {
	dir, err := os.MkdirTemp("", "posnet-jitter-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a leftover temporary directory does not fail the tests

	overlay, err := writeJitterOverlay(".", dir)
	if err != nil {
		return fmt.Errorf("add pauses to the source: %w", err)
	}

	j := mainJob
	if len(packages) > 0 {
		j.packages = packages
	}
	return runSuite(ctx, os.Stdout, jitterSuite(j, overlay))
}
