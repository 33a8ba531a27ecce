package test

import (
	"context"
	"fmt"
	"runtime"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// variantRunner runs a variant once, and returns its verdict and its numbers. Rounds count from 0.
type variantRunner func(ctx context.Context, v variant, round int, p *testreport.Progress) (*testreport.Run, experiment.Run)

// sweep is the experiment of one test: it orders the runs, and keeps their results. A failure is a result like any
// other: it stops nothing, and starts no search for its cause.
type sweep struct {
	factors      []experiment.Factor
	variants     []variant
	rounds       int // each runs all variants once
	runVariant   variantRunner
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

// run simulates on all cores, or else runs one network at a time.
func (s *sweep) run(ctx context.Context) error {
	s.runs = make([]*experiment.Run, len(s.variants)*s.rounds)

	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	if s.hasRealNodes {
		group.SetLimit(1)
	}

	for position, i := range runOrder(len(s.variants), s.rounds) {
		group.Go(func() error {
			if ctx.Err() != nil {
				return nil
			}
			if s.hasRealNodes {
				s.progress.Print("")
				s.progress.Print("%d of %d: %s", position+1, len(s.runs), s.describe(i))
			}

			r, numbers := s.runVariant(ctx, s.variants[i/s.rounds], i%s.rounds, s.progress)
			s.keep(ctx, i, r, numbers)
			return nil
		})
	}
	_ = group.Wait() // an error is the verdict of its run

	if s.finished < len(s.runs) {
		return errInterrupted
	}
	return nil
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

// keep adds the verdict to the numbers of a run, unless an interruption has ended it.
func (s *sweep) keep(ctx context.Context, i int, r *testreport.Run, kept experiment.Run) {
	kept.Number = 1 + i%s.rounds
	kept.Verdict = r.Test.Status.Verdict
	if ctx.Err() != nil && kept.Verdict == v1alpha1.VerdictError {
		return
	}
	if kept.Verdict != v1alpha1.VerdictPassed {
		kept.Message = redact.FromContext(ctx).String(r.Message())
		kept.Replay = r.Replay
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
		text += fmt.Sprintf(", seed %d", v.flags.seed+uint64(round))
	case s.rounds > 1 || len(s.factors) == 0:
		text += fmt.Sprintf(", run %d", round+1)
	}
	return strings.TrimPrefix(text, ", ")
}
