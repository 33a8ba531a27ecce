package shrink

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/devnet/simulation"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/node/sim"
)

const (
	// budget is the cost after which no further change is tried. It is enough for a finding, which usually takes
	// eleven trials, if none of them costs more than maxTrialCost.
	budget       = time.Minute
	maxTrialCost = budget / 12
)

var (
	errBudget   = errors.New("their budget is used up")
	errTooLarge = errors.New("the test is too large to repeat; shorten it or lower its load")
)

// Explain takes a simulation that has failed, and searches for the single changes with which it passes. With an error,
// such as that of ctx, it returns those that are confirmed so far. onAttempt receives each change before it is tried.
func Explain(ctx context.Context, o simulation.Options, onAttempt func(change string)) (Explanation, error) {
	violated := testreport.FirstViolation(&o.Test.Status)
	switch {
	case violated == nil:
		return Explanation{}, errors.New("no check is violated")
	case costOf(&o.Test.Status) > maxTrialCost:
		return Explanation{}, errTooLarge
	}

	o.Timing = ptr.To(ptr.Deref(o.Timing, sim.TimingOf(o.Seed)))
	s := &search{Explanation: Explanation{step: violated.Step}, failed: o, violated: violated, onAttempt: onAttempt}
	err := s.tryAll(ctx, changesOf(o, violated))

	return s.Explanation, err
}

// search runs the experiments for one failure.
type search struct {
	Explanation
	failed    simulation.Options
	violated  *v1alpha1.TestCheck
	onAttempt func(change string)
	cost      time.Duration
}

// tryAll tries a change as a whole only if none of its parts helps.
func (s *search) tryAll(ctx context.Context, changes []change) error {
	for _, c := range changes {
		before := len(s.findings)
		err := s.tryAll(ctx, c.parts)
		if err == nil && len(s.findings) == before && !s.dependsOnSchedule() {
			err = s.try(ctx, c)
		}

		if err != nil {
			return err
		}
	}
	return nil
}

func (s *search) try(ctx context.Context, c change) error {
	if s.cost > budget {
		return errBudget
	}
	s.onAttempt(c.text)

	trials, err := s.run(ctx, c.apply, 0, 1)
	if err != nil || !trials[0].isValid {
		return err
	}

	if trials[0].passes {
		if err := s.reproduce(ctx); err != nil || s.dependsOnSchedule() {
			return err
		}
		if trials, err = s.run(ctx, c.apply, 1, s.schedules); err != nil {
			return err
		}
	}

	s.tried++
	switch i := slices.IndexFunc(trials, func(t trial) bool { return !t.passes }); {
	case i < 0:
		s.findings = append(s.findings, c.text)
	case trials[i].cost > maxTrialCost:
		s.undecided++
	}
	return nil
}

// reproduce runs the unchanged test with further schedules, until it has failed often enough or passed too often.
func (s *search) reproduce(ctx context.Context) error {
	for s.missingFailures() > 0 && !s.dependsOnSchedule() {
		if s.cost > budget {
			return errBudget
		}

		s.onAttempt(fmt.Sprintf("the unchanged test, schedule %d", s.schedules+2))
		trials, err := s.run(ctx, func(*simulation.Options) {}, s.schedules+1, s.missingFailures())
		if err != nil {
			return err
		}

		for _, t := range trials {
			if t.cost > maxTrialCost {
				return errTooLarge
			}
			if !t.passes {
				s.failures++
			}
			s.schedules++
		}
	}
	return nil
}

// run simulates a change with some schedules, on all cores. Schedule 0 is the one that has failed. The others have
// its timing, with the keys, draws and order of messages of the following seeds.
func (s *search) run(ctx context.Context, apply func(*simulation.Options), first, count int) ([]trial, error) {
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))

	trials := make([]trial, count)
	for i := range trials {
		o := clone(s.failed)
		o.Seed += uint64(first + i)
		apply(&o)

		group.Go(func() (err error) {
			trials[i], err = runTrial(ctx, o, s.violated)
			return err
		})
	}
	err := group.Wait()

	for _, t := range trials {
		s.cost += t.cost
	}
	return trials, err
}
