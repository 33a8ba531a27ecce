package test

import (
	"context"
	"iter"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// turn is one run of a sweep.
type turn struct {
	variant, round int
	position       int // among all runs, in the order of their starts, from 0
}

// collector keeps what a command needs of the runs of a sweep. A sweep makes no two calls at the same time.
type collector interface {
	// begin announces a run, and returns where it shows its steps.
	begin(turn) *testreport.Progress
	// keep gets a run with its verdict. Once it returns false, no further run begins.
	keep(turn, *testreport.Run) (wantsMore bool)
	// results returns a copy of the numbers so far.
	results() *testreport.Run
}

// sweep runs each variant once in each round, and returns when all runs have ended. If a collector ends the sweep, each run
// before that one still reaches its verdict. So a search finds the same smallest seed on any number of cores.
func sweep(ctx context.Context, d driver, variants []variant, c collector, csv *testreport.LiveCSV) error {
	var mu sync.Mutex // guards c
	results := func() *testreport.Run {
		mu.Lock()
		defer mu.Unlock()

		return c.results()
	}

	group, running := errgroup.WithContext(ctx)
	group.SetLimit(d.traits().parallel)
	starting, stopStarting := context.WithCancel(running)
	defer stopStarting()

	for t := range turns(len(variants), d.traits().rounds) {
		if starting.Err() != nil {
			break
		}

		group.Go(func() error {
			if running.Err() != nil {
				return nil
			}

			mu.Lock()
			p := c.begin(t)
			mu.Unlock()

			testCase := variants[t.variant].testCase
			r := d.newRun(testCase, t.round, nil)
			err := d.run(running, testCase, t.round, r, p)
			if wasInterrupted := running.Err() != nil && r.Test.Status.Verdict == v1alpha1.VerdictError; wasInterrupted {
				return err
			}

			mu.Lock()
			defer mu.Unlock()
			if !c.keep(t, r) {
				stopStarting()
			}
			csv.Update(results)

			return err
		})
	}

	return group.Wait()
}

// turns yields the runs round by round, so that an interrupted experiment still has something to compare. Every second round is
// reversed: if the host becomes slower, that must not always harm the last variant.
func turns(variants, rounds int) iter.Seq[turn] {
	return func(yield func(turn) bool) {
		for round := range rounds {
			for i := range variants {
				t := turn{variant: i, round: round, position: round*variants + i}
				if round%2 == 1 {
					t.variant = variants - 1 - i
				}

				if !yield(t) {
					return
				}
			}
		}
	}
}
