package test

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// variantRunner runs a variant once, and returns it with a verdict. Rounds count from 0. An error ends the experiment.
type variantRunner func(ctx context.Context, v variant, round int, p *testreport.Progress) (*testreport.Run, error)

// sweep is the experiment of one test: it orders the runs, and keeps their results. A failure is a result like any
// other: it stops nothing, and starts no search for its cause.
type sweep struct {
	factors      []experiment.Factor
	variants     []variant
	rounds       int // each runs all variants once
	runVariant   variantRunner
	parallel     int // how many run at the same time
	hasRealNodes bool
	hasBaseline  bool
	progress     *testreport.Progress
	onResult     func() // is called after each finished run

	mu       sync.Mutex
	runs     []*experiment.Run // by variant and round; nil until the run has finished
	finished int

	// The reports have the status of one run: the first one with the worst verdict.
	worst      *v1alpha1.PosTest
	worstIndex int
}

// run returns once all runs have ended.
func (s *sweep) run(ctx context.Context) error {
	s.runs = make([]*experiment.Run, len(s.variants)*s.rounds)

	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(s.parallel)

	for position, i := range runOrder(len(s.variants), s.rounds) {
		group.Go(func() error {
			if ctx.Err() != nil {
				return nil
			}

			r, err := s.runVariant(ctx, s.variants[i/s.rounds], i%s.rounds, s.announce(position, i))
			s.keep(ctx, i, r)
			return err
		})
	}

	if err := group.Wait(); err != nil {
		return err
	}
	if s.finished < len(s.runs) {
		return errInterrupted
	}
	return nil
}

// announce names a run with real nodes, and returns where it shows its steps.
func (s *sweep) announce(position, i int) *testreport.Progress {
	switch {
	case !s.hasRealNodes:
		return s.progress
	case s.parallel > 1: // the lines of the runs alternate
		s.progress.Print("%d of %d: %s", position+1, len(s.runs), s.describe(i))
		return s.progress.WithPrefix(fmt.Sprintf("%d | ", position+1))
	}

	s.progress.Print("")
	s.progress.Print("%d of %d: %s", position+1, len(s.runs), s.describe(i))
	return s.progress
}

// runOrder returns the indexes of sweep.runs, round by round, so that an interrupted experiment still has something to
// compare. Every second round is reversed: if the host becomes slower, that must not always harm the last variant.
func runOrder(variants, rounds int) (indexes []int) {
	for round := range rounds {
		for variant := range variants {
			if round%2 == 1 {
				variant = variants - 1 - variant
			}
			indexes = append(indexes, variant*rounds+round)
		}
	}

	return indexes
}

// keep stores the verdict and the numbers of a run, unless an interruption has ended it.
func (s *sweep) keep(ctx context.Context, i int, r *testreport.Run) {
	round := i % s.rounds
	kept := experiment.Run{Number: 1 + round, Verdict: r.Test.Status.Verdict}
	if ctx.Err() != nil && kept.Verdict == v1alpha1.VerdictError {
		return
	}

	if !s.hasRealNodes {
		kept.Seed = new(s.variants[i/s.rounds].seed(round))
	}
	kept.Rows = experiment.RowsOf(r.Test, kept.Seed)

	if kept.Verdict != v1alpha1.VerdictPassed {
		passwords := redact.FromContext(ctx)
		kept.Message, kept.Replay, kept.Logs = passwords.String(r.Message()), r.Replay, passwords.String(r.Logs)
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.worst == nil || isWorse(kept.Verdict, i, s.worst.Status.Verdict, s.worstIndex) {
		s.worst = r.Test
		s.worstIndex = i
	}
	s.runs[i] = &kept
	s.finished++
	s.onResult()
	s.progress.Update("  %d of %d runs", s.finished, len(s.runs))
}

// results returns the runs that have finished. It may be called while others continue.
func (s *sweep) results() *testreport.Run {
	s.mu.Lock()
	defer s.mu.Unlock()

	e := &experiment.Experiment{Factors: s.factors, Repeats: s.rounds, HasRealNodes: s.hasRealNodes, HasBaseline: s.hasBaseline}
	for i, v := range s.variants {
		c := experiment.Combination{Levels: v.levels, Validators: v.network.Spec.Validators}
		for _, run := range s.runs[i*s.rounds : (i+1)*s.rounds] {
			if run != nil {
				c.Runs = append(c.Runs, *run)
			}
		}
		e.Combinations = append(e.Combinations, c)
	}

	return &testreport.Run{Experiment: e, Results: e.Rows(s.variants[0].test.Name)}
}

// report completes the run that stands for the whole experiment, and prints it.
func (s *sweep) report(r *testreport.Run, interruption error) {
	all := s.results()
	r.Experiment = all.Experiment
	r.Results = all.Results

	if interruption != nil {
		r.Abort(r.Outcome())
	} else {
		r.Test = s.worst
		r.Note = fmt.Sprintf("%s; the status is that of %s", r.Outcome(), s.describe(s.worstIndex))
	}

	s.progress.FinishExperiment(r)
}

// describe returns a text such as "load.rate=5, run 2".
func (s *sweep) describe(i int) string {
	v := s.variants[i/s.rounds]
	text := experiment.Describe(s.factors, v.levels)

	switch round := i % s.rounds; {
	case !s.hasRealNodes:
		text += fmt.Sprintf(", seed %d", v.seed(round))
	case s.rounds > 1 || len(s.factors) == 0:
		text += fmt.Sprintf(", run %d", round+1)
	}
	return strings.TrimPrefix(text, ", ")
}
