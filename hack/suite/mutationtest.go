package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

// mutatedPackages are the pure cores of docs/architecture.md, and other packages that decide much and need no network.
var mutatedPackages = []string{
	"internal/nettest", "internal/control/converge", "node/ledger", "node/consensus", "internal/control/poll",
	"internal/control/inspect", "node/health/liveness", "internal/nettest/transfers",

	"internal/cli/shrink", "internal/cli/lab/requirements", "internal/cli/lab/dialogue", "internal/cli/lab/agreement",
	"internal/control/mining", "controllers/internal/miner", "controllers/internal/podcheck", "internal/manifest/inherit",
	"node/config/faultfile", "internal/cli/experiment",
}

// goalPercent of a package's mutants must be caught. It leaves room for those that change no behavior.
const goalPercent = 85

// mutationTest measures how many mutants the quick tests of their own package catch.
type mutationTest struct {
	seed   uint64
	sample int // mutants per package
}

// run prints the score of each package, and returns an error if one misses the goal.
func (m mutationTest) run(ctx context.Context, out io.Writer, packages []string, mutants map[string][]mutant) error {
	var (
		mu    sync.Mutex
		below []string
	)

	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(runtime.NumCPU())
	for _, dir := range packages {
		group.Go(func() error {
			s, err := m.score(ctx, dir, mutants[dir])
			if err != nil {
				return fmt.Errorf("%s: %w", dir, err)
			}

			mu.Lock()
			defer mu.Unlock()

			fmt.Fprintf(out, "%s: %s", dir, s)
			if s.percent() < goalPercent {
				below = append(below, dir)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}

	if len(below) > 0 {
		slices.Sort(below)
		return fmt.Errorf("the tests catch less than %d %% in %s: test what the missed mutants change", goalPercent, strings.Join(below, ", "))
	}
	return nil
}

// score is the result of one package.
type score struct {
	caught int
	missed []string
}

func (s score) tried() int   { return s.caught + len(s.missed) }
func (s score) percent() int { return 100 * s.caught / s.tried() }

func (s score) String() string {
	text := fmt.Sprintf("caught %d of %d mutants (%d %%)\n", s.caught, s.tried(), s.percent())
	for _, description := range slices.Sorted(slices.Values(s.missed)) {
		text += "  missed " + description + "\n"
	}
	return text
}

func (m mutationTest) score(ctx context.Context, dir string, mutants []mutant) (score, error) {
	work, err := os.MkdirTemp("", "posnet-mutants-")
	if err != nil {
		return score{}, err
	}
	defer func() { _ = os.RemoveAll(work) }() // a leftover temporary directory does not fail the run

	tests := quickTests{dir: dir, work: work}
	if err := tests.calibrate(ctx); err != nil {
		return score{}, err
	}

	var s score
	for _, candidate := range m.shuffle(mutants) {
		if s.tried() == m.sample {
			break
		}

		description, result, err := tests.try(ctx, candidate)
		switch {
		case ctx.Err() != nil:
			return score{}, ctx.Err()
		case err != nil:
			return score{}, err
		case result == caught:
			s.caught++
		case result == missed:
			s.missed = append(s.missed, description)
		}
	}

	if s.tried() == 0 {
		return score{}, errors.New("no mutant compiles")
	}
	return s, nil
}

// shuffle returns an order that depends only on the seed. That of Gremlins differs between runs.
func (m mutationTest) shuffle(mutants []mutant) []mutant {
	mutants = slices.SortedFunc(slices.Values(mutants), func(a, b mutant) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column), cmp.Compare(a.Kind, b.Kind))
	})

	random := rand.New(rand.NewPCG(m.seed, 0))
	random.Shuffle(len(mutants), func(i, k int) { mutants[i], mutants[k] = mutants[k], mutants[i] })
	return mutants
}

// mutatedPaths resolves the arguments of the command. Without any, it returns all packages and files with a goal.
func mutatedPaths(args []string) (paths []string) {
	if len(args) == 0 {
		return slices.Concat(mutatedPackages, safetyRules)
	}

	for _, arg := range args {
		if arg == safetyRulesName {
			paths = append(paths, safetyRules...)
		} else {
			paths = append(paths, filepath.Clean(arg))
		}
	}
	return paths
}

// runMutants tests packages or single files. The files of one package have one score.
func runMutants(ctx context.Context, seed string, sample int, args []string) error {
	number, err := strconv.ParseUint(seed, 10, 64)
	if err != nil || sample < 1 {
		return fmt.Errorf("the seed is %q and the sample %d: set both to positive integers", seed, sample)
	}

	paths := mutatedPaths(args)
	var packages []string
	for _, path := range paths {
		if dir := packageOf(path); !slices.Contains(packages, dir) {
			packages = append(packages, dir)
		}
	}

	tool := job{dir: "."}.command(ctx, "bash", "hack/tool.sh", "gremlins")
	tool.Stderr = os.Stderr
	gremlins, err := tool.Output()
	if err != nil {
		return err
	}

	mutants, err := listMutants(ctx, strings.TrimSpace(string(gremlins)), paths)
	if err != nil {
		return err
	}

	fmt.Printf("Replay with: make mutants SEED=%s SAMPLE=%d DIR='%s'\n", seed, sample, strings.Join(args, " "))
	return mutationTest{seed: number, sample: sample}.run(ctx, os.Stdout, packages, mutants)
}
