package test

import (
	"context"
	"io"
	"slices"
	"testing"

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
		onResult: func() {},
		runVariant: func(_ context.Context, v variant, _ int, _ *testreport.Progress) (*testreport.Run, experiment.Run) {
			order = append(order, v.levels[0])
			test := &v1alpha1.PosTest{Status: v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictPassed}}
			return &testreport.Run{Test: test}, experiment.Run{Message: v.levels[0]}
		},
	}
	for _, levels := range experiment.Combine(s.factors) {
		s.variants = append(s.variants, variant{levels: levels})
	}

	if err := s.run(t.Context()); err != nil || !slices.Equal(order, []string{"a", "b", "c", "c", "b", "a", "a", "b", "c"}) {
		t.Fatalf("got the order %v, and the error %v", order, err)
	}
	for i, run := range s.runs {
		if run.Message != s.variants[i/3].levels[0] || run.Number != 1+i%3 {
			t.Errorf("at %d is run %d of %s", i, run.Number, run.Message)
		}
	}
}
