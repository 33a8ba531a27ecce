package test

import (
	"context"
	"io"
	"slices"
	"strconv"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/testreport"
)

func TestEverySecondRoundIsReversed(t *testing.T) {
	var order []string
	s := &sweep{
		factors:  []experiment.Factor{{Name: "x", Values: []string{"a", "b", "c"}}},
		rounds:   3,
		progress: testreport.NewProgress(io.Discard, true), hasRealNodes: true,
		onResult: func() {}, parallel: 1,
		runVariant: func(_ context.Context, v variant, _ int, _ *testreport.Progress) (*testreport.Run, error) {
			order = append(order, v.levels[0])
			test := &v1alpha1.PosTest{Status: v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictFailed}}
			return &testreport.Run{Test: test, Replay: v.levels[0]}, nil
		},
	}
	for _, levels := range experiment.Combine(s.factors) {
		s.variants = append(s.variants, variant{levels: levels})
	}

	if err := s.run(t.Context()); err != nil || !slices.Equal(order, []string{"a", "b", "c", "c", "b", "a", "a", "b", "c"}) {
		t.Fatalf("got the order %v, and the error %v", order, err)
	}
	for i, run := range s.runs {
		if run.Replay != s.variants[i/3].levels[0] || run.Number != 1+i%3 {
			t.Errorf("at %d is run %d of %s", i, run.Number, run.Replay)
		}
	}
}

func TestOnlyASweepWithRealNodesNamesASustainedRate(t *testing.T) {
	const limit = 200.0 // transfers per second that the network can commit

	for hasRealNodes, want := range map[bool][]string{true: {"a", "200, but not 400"}, false: nil} {
		s := &sweep{
			factors:  []experiment.Factor{{Name: experiment.RateFactor, Values: []string{"100", "200", "400"}}},
			rounds:   1,
			progress: testreport.NewProgress(io.Discard, true), hasRealNodes: hasRealNodes,
			onResult: func() {}, parallel: 1,
			runVariant: func(_ context.Context, v variant, _ int, _ *testreport.Progress) (*testreport.Run, error) {
				offered, _ := strconv.ParseFloat(v.levels[0], 64)
				committed := int64(10 * min(offered, limit))
				step := v1alpha1.TestStepStatus{
					Name: "a", Verdict: v1alpha1.VerdictPassed, StartTime: &metav1.MicroTime{}, Height: 50,
					Duration: metav1.Duration{Duration: 10 * time.Second},
					Load:     &v1alpha1.TestLoadStatus{Committed: committed, CommittedInStep: &committed},
				}
				status := v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictPassed, Steps: []v1alpha1.TestStepStatus{step}}
				return &testreport.Run{Test: &v1alpha1.PosTest{Status: status}}, nil
			},
		}
		for _, levels := range experiment.Combine(s.factors) {
			s.variants = append(s.variants, variant{levels: levels, flags: &testFlags{}, test: &v1alpha1.PosTest{}, network: &v1alpha1.PosNetwork{}})
		}
		if err := s.run(t.Context()); err != nil {
			t.Fatal(err)
		}

		var got []string
		for _, line := range s.results().Experiment.SustainedRates().Lines {
			got = append(got, line.Cells...)
		}
		if !slices.Equal(got, want) {
			t.Errorf("hasRealNodes is %v: got %q, want %q", hasRealNodes, got, want)
		}
	}
}
