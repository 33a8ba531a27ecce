package test

import (
	"context"
	"io"
	"math"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// scriptedDriver gives each run the status that a function returns. The replay of a run is its first level.
type scriptedDriver struct {
	driver
	traitsOfRuns traits
	status       func(ctx context.Context, level string, round int) v1alpha1.PosTestStatus
}

func (d scriptedDriver) traits() traits { return d.traitsOfRuns }

func (d scriptedDriver) newRun(c testCase, _ int, _ []string) *testreport.Run {
	return &testreport.Run{Test: &v1alpha1.PosTest{}, Replay: c.networkFile}
}

func (d scriptedDriver) run(ctx context.Context, c testCase, round int, r *testreport.Run, _ *testreport.Progress) error {
	r.Test.Status = d.status(ctx, c.networkFile, round)
	return nil
}

func withoutCSV() *testreport.LiveCSV {
	csv, _ := testreport.StartLiveCSV("")
	return csv
}

func (d scriptedDriver) compare(t *testing.T, factor experiment.Factor) *experiment.Experiment {
	t.Helper()

	var variants []variant
	for _, value := range factor.Values {
		variants = append(variants, variant{testCase{test: &v1alpha1.PosTest{}, network: &v1alpha1.PosNetwork{}, networkFile: value}, []string{value}})
	}

	r, p := runWith(""), testreport.NewProgress(io.Discard, true)
	if err := compare(t.Context(), d, design{factors: []experiment.Factor{factor}}, variants, r, p, withoutCSV()); err != nil {
		t.Fatal(err)
	}
	return r.Experiment
}

func TestEverySecondRoundIsReversed(t *testing.T) {
	var order []string
	d := scriptedDriver{traitsOfRuns: traits{rounds: 3, parallel: 1, hasRealNodes: true}}
	d.status = func(_ context.Context, level string, _ int) v1alpha1.PosTestStatus {
		order = append(order, level)
		return v1alpha1.PosTestStatus{Verdict: failed}
	}

	e := d.compare(t, experiment.Factor{Name: "x", Values: []string{"a", "b", "c"}})
	if !slices.Equal(order, []string{"a", "b", "c", "c", "b", "a", "a", "b", "c"}) {
		t.Fatalf("got the order %v", order)
	}
	for _, c := range e.Combinations {
		for i := range 3 {
			if run := c.Runs[i]; run.Replay != c.Levels[0] || run.Number != 1+i {
				t.Errorf("at %d of %s is run %d of %s", i, c.Levels, run.Number, run.Replay)
			}
		}
	}
}

func TestOnlyASweepWithRealNodesNamesASustainedRate(t *testing.T) {
	const limit = 200.0 // transfers per second that the network can commit

	for hasRealNodes, want := range map[bool][]string{true: {"a", "200, but not 400"}, false: nil} {
		d := scriptedDriver{traitsOfRuns: traits{rounds: 1, parallel: 1, hasRealNodes: hasRealNodes}}
		d.status = func(_ context.Context, level string, _ int) v1alpha1.PosTestStatus {
			offered, _ := strconv.ParseFloat(level, 64)
			committed := int64(10 * min(offered, limit))
			step := v1alpha1.TestStepStatus{
				Name: "a", Verdict: passed, StartTime: &metav1.MicroTime{}, Height: 50,
				Duration: metav1.Duration{Duration: 10 * time.Second},
				Load:     &v1alpha1.TestLoadStatus{Committed: committed, CommittedInStep: &committed},
			}
			return v1alpha1.PosTestStatus{Verdict: passed, Steps: []v1alpha1.TestStepStatus{step}}
		}

		var got []string
		e := d.compare(t, experiment.Factor{Name: experiment.RateFactor, Values: []string{"100", "200", "400"}})
		for _, line := range e.SustainedRates().Lines {
			got = append(got, line.Cells...)
		}
		if !slices.Equal(got, want) {
			t.Errorf("hasRealNodes is %v: got %q, want %q", hasRealNodes, got, want)
		}
	}
}

// The seeds from 12 on fail, and each of the first ones takes longer than the next.
func TestSearchFindsTheSmallestFailingSeed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const firstSeed, parallel = 10, 8

		var started atomic.Int32
		d := scriptedDriver{traitsOfRuns: traits{rounds: math.MaxInt, parallel: parallel}}
		d.status = func(ctx context.Context, _ string, round int) v1alpha1.PosTestStatus {
			started.Add(1)
			time.Sleep(time.Duration(parallel-round) * time.Second)

			status := v1alpha1.PosTestStatus{Verdict: passed, Steps: []v1alpha1.TestStepStatus{{Name: "a"}}}
			switch {
			case ctx.Err() != nil:
				status.Verdict = aborted
			case firstSeed+round >= 12:
				status.Verdict = failed
			}
			return status
		}

		c := testCase{settings: settings{hasLatency: true}}
		s := newSeedSearch(simulatorDriver{seed: firstSeed, seeds: 100, wantsResults: true}, c, testreport.NewProgress(io.Discard, true))
		err := sweep(t.Context(), d, []variant{{testCase: c}}, s, withoutCSV())

		var seeds []uint64
		for _, row := range s.results().Results {
			seeds = append(seeds, *row.Seed)
		}
		if err != nil || s.failedSeed != 12 || !slices.Equal(seeds, []uint64{10, 11, 12}) || started.Load() > parallel+1 {
			t.Errorf("seed %d of %d has failed, with the rows of %v and the error %v", s.failedSeed, started.Load(), seeds, err)
		}
	})
}
