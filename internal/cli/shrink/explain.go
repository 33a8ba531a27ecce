package shrink

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/simnet"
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
func Explain(ctx context.Context, o simnet.Options, onAttempt func(change string)) (Explanation, error) {
	violated := testreport.FirstViolation(&o.Test.Status)
	switch {
	case violated == nil:
		return Explanation{}, errors.New("no check is violated")
	case costOf(&o.Test.Status) > maxTrialCost:
		return Explanation{}, errTooLarge
	}

	o.Timing = new(o.EffectiveTiming())
	s := &search{Explanation: Explanation{step: violated.Step}, failed: o, violated: violated, onAttempt: onAttempt}

	ctx, cancel := context.WithCancel(ctx)
	experiments := s.plan(ctx, changesOf(o, violated))

	var workers errgroup.Group
	workers.SetLimit(runtime.GOMAXPROCS(0) + 1) // and the one that starts the others
	workers.Go(func() error { return runAhead(ctx, &workers, experiments) })

	err := s.tryAll(ctx, experiments)
	cancel()
	_ = workers.Wait() // tryAll has got the errors that matter

	return s.Explanation, err
}

// experiment is a change, with its trial on the schedule that has failed.
type experiment struct {
	change     change
	firstTrial func() (trial, error) // runs once
	parts      []experiment
}

// runAhead keeps all cores busy with the trials that the search will ask for. They count only when it does, so its
// result does not depend on the host.
func runAhead(ctx context.Context, workers *errgroup.Group, experiments []experiment) error {
	for _, e := range experiments {
		if err := runAhead(ctx, workers, e.parts); err != nil {
			return err
		}

		if len(e.parts) == 0 {
			workers.Go(func() error {
				_, err := e.firstTrial()
				return err
			})
		}
	}
	return ctx.Err()
}

// search runs the experiments for one failure.
type search struct {
	Explanation
	failed    simnet.Options
	violated  *v1alpha1.TestCheck
	onAttempt func(change string)
	cost      time.Duration
}

func (s *search) plan(ctx context.Context, changes []change) []experiment {
	var experiments []experiment
	for _, c := range changes {
		experiments = append(experiments, experiment{
			change:     c,
			firstTrial: sync.OnceValues(func() (trial, error) { return s.runChange(ctx, c, 0) }),
			parts:      s.plan(ctx, c.parts),
		})
	}
	return experiments
}

// tryAll tries a change as a whole only if none of its parts helps.
func (s *search) tryAll(ctx context.Context, experiments []experiment) error {
	for _, e := range experiments {
		before := len(s.findings)
		err := s.tryAll(ctx, e.parts)
		if err == nil && len(s.findings) == before && !s.dependsOnSchedule() {
			err = s.try(ctx, e)
		}

		if err != nil {
			return err
		}
	}
	return nil
}

func (s *search) try(ctx context.Context, e experiment) error {
	if s.cost > budget {
		return errBudget
	}
	s.onAttempt(e.change.text)

	first, err := e.firstTrial()
	if err = cmp.Or(err, ctx.Err()); err != nil || !first.isValid {
		return err
	}
	s.cost += first.cost

	trials := []trial{first}
	if first.passes {
		if err := s.reproduce(ctx); err != nil || s.dependsOnSchedule() {
			return err
		}
		changed := func(schedule int) (trial, error) { return s.runChange(ctx, e.change, schedule) }
		if trials, err = s.run(changed, 1, s.schedules); err != nil {
			return err
		}
	}

	s.tried++
	switch i := slices.IndexFunc(trials, func(t trial) bool { return !t.passes }); {
	case i < 0:
		s.findings = append(s.findings, e.change.text)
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
		unchanged := func(schedule int) (trial, error) { return s.runSchedule(ctx, func(*simnet.Options) {}, schedule) }
		trials, err := s.run(unchanged, s.schedules+1, s.missingFailures())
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

// run simulates some schedules, on all cores.
func (s *search) run(runOne func(schedule int) (trial, error), first, count int) ([]trial, error) {
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))

	trials := make([]trial, count)
	for i := range trials {
		group.Go(func() (err error) {
			trials[i], err = runOne(first + i)
			return err
		})
	}
	err := group.Wait()

	for _, t := range trials {
		s.cost += t.cost
	}
	return trials, err
}

// runChange simulates a change. If it passes with shorter steps than the failure had, it must not violate the check
// with longer ones. Any other result of those proves nothing: for example, an idle chain has no further blocks.
func (s *search) runChange(ctx context.Context, c change, schedule int) (trial, error) {
	first, err := s.runSchedule(ctx, c.apply, schedule)
	if err != nil || !first.passes {
		return first, err
	}

	o := s.options(c.apply, schedule)
	if !prolong(&o.Test.Spec, first.status, &s.failed.Test.Status, s.violated) {
		return first, nil
	}

	longer, err := runTrial(ctx, o, s.violated)
	if err != nil || longer.cost > maxTrialCost {
		return longer, err
	}

	again := testreport.FirstViolation(&o.Test.Status)
	first.passes = again == nil || again.Step != s.violated.Step || again.Name != s.violated.Name
	first.cost = min(first.cost+longer.cost, maxTrialCost) // both have run to their end
	return first, nil
}

// runSchedule simulates a change as it is.
func (s *search) runSchedule(ctx context.Context, apply func(*simnet.Options), schedule int) (trial, error) {
	return runTrial(ctx, s.options(apply, schedule), s.violated)
}

// options returns those of a changed simulation. Schedule 0 is the one that has failed. The others have its timing,
// with the keys, draws and order of messages of the following seeds.
func (s *search) options(apply func(*simnet.Options), schedule int) simnet.Options {
	o := clone(s.failed)
	o.Seed += uint64(schedule)
	apply(&o)

	return o
}
