package test

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// maxReportedSeeds limits the seeds of a test whose results stay in memory until they are written. Each takes about
// a kilobyte per step. Further seeds still run, and count for the verdict.
const maxReportedSeeds = 10_000

// seedSearch is the collector that looks for the smallest seed with which a test does not pass.
type seedSearch struct {
	driver        simulatorDriver
	testCase      testCase
	progress      *testreport.Progress
	reportedSeeds int // how many get rows, from the first one on

	passed      int
	slow        int           // of those, whose seed picked a slow network
	virtualTime time.Duration // of those that passed

	first      *v1alpha1.PosTest // with the first seed
	failed     *testreport.Run   // with the smallest seed that did not pass, if there is one
	failedSeed uint64
	rows       []experiment.Row // in the order in which the seeds ended
}

// newSeedSearch warns of omitted results before the run, so that the user can still split it.
func newSeedSearch(d simulatorDriver, c testCase, p *testreport.Progress) *seedSearch {
	s := &seedSearch{driver: d, testCase: c, progress: p}
	if !d.wantsResults {
		return s
	}

	s.reportedSeeds = min(d.seeds, maxReportedSeeds)
	if s.reportedSeeds < d.seeds {
		Warn(d.errs, fmt.Sprintf("the results will have only the first %d seeds: for the others, run again with --seed %d",
			s.reportedSeeds, d.traits().seed(s.reportedSeeds)))
	}
	return s
}

// run makes r the run of the smallest seed that does not pass, or else that of the first seed.
func (s *seedSearch) run(ctx context.Context, r *testreport.Run, csv *testreport.LiveCSV) error {
	d, c, p := s.driver, s.testCase, s.progress

	name := "test " + c.test.Name
	if d.isRandom {
		name = "random tests"
	}
	p.Print("%s: network %s in the simulator, %d message schedules", name, c.network.Name, d.seeds)

	start := time.Now()
	if err := sweep(ctx, d, []variant{{testCase: c}}, s, csv); err != nil {
		return err
	}

	if s.failed != nil {
		*r = *s.failed
		r.Results = s.results().Results
		p.Print("  seed %d:", s.failedSeed)
		return d.trace(ctx, c, s.failedSeed, r, p)
	}

	r.Results = s.results().Results
	r.Replay += fmt.Sprintf(" --seeds %d", d.seeds)
	if s.passed < d.seeds {
		err := fmt.Errorf("interrupted after %d of %d schedules, which passed", s.passed, d.seeds)
		r.Abort(err.Error())
		p.Print("replay: %s", r.Replay)
		return err
	}

	s.reportSuccess(r, time.Since(start))
	return nil
}

func (s *seedSearch) reportSuccess(r *testreport.Run, duration time.Duration) {
	r.Test = s.first
	r.Timing = describeTiming(timingOf(s.testCase, s.driver.seed))
	r.Note = fmt.Sprintf("all %d seeds passed, and this report shows the first", s.passed)
	s.progress.Print("%s: all %d schedules, %v of virtual time in %v",
		r.Test.Status.Verdict, s.passed, s.virtualTime.Round(time.Second), duration.Round(time.Second))

	if s.slow > 0 {
		slow := fmt.Sprintf("%d of the seeds had a slow network", s.slow)
		r.Note += "; " + slow
		s.progress.Print("note: %s", slow)
	}
}

func (s *seedSearch) begin(turn) *testreport.Progress { return s.progress }

func (s *seedSearch) keep(t turn, r *testreport.Run) (wantsMore bool) {
	if t.round == 0 {
		s.first = r.Test
	}
	s.rows = append(s.rows, s.rowsOf(r.Test, t.round)...)

	seed, status := s.driver.traits().seed(t.round), &r.Test.Status
	if status.Verdict != v1alpha1.VerdictPassed {
		if s.failed == nil || seed < s.failedSeed {
			s.failed, s.failedSeed = r, seed
		}
		return false
	}

	s.passed++
	if !s.testCase.settings.hasLatency && timingOf(s.testCase, seed).IsSlow() {
		s.slow++
	}
	s.virtualTime += r.Duration()
	s.progress.Update("  %d of %d schedules passed", s.passed, s.driver.seeds)

	return true
}

// rowsOf returns the rows of a finished test, if its seed is reported.
func (s *seedSearch) rowsOf(t *v1alpha1.PosTest, round int) []experiment.Row {
	if round >= s.reportedSeeds {
		return nil
	}
	return experiment.RowsOf(t, new(s.driver.traits().seed(round)))
}

// results has the rows by seed, up to the one that did not pass. Which later seeds have run depends on the number of cores.
func (s *seedSearch) results() *testreport.Run {
	isAfterFailure := func(r experiment.Row) bool { return s.failed != nil && *r.Seed > s.failedSeed }
	rows := slices.DeleteFunc(slices.Clone(s.rows), isAfterFailure)
	slices.SortStableFunc(rows, func(a, b experiment.Row) int { return cmp.Compare(*a.Seed, *b.Seed) })

	return &testreport.Run{Results: rows}
}
