package shrink

import (
	"context"
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestCostGrowsWithTimeBlocksTransfersAndNodes(t *testing.T) {
	s := parse[v1alpha1.PosTestStatus](t, "nodes: [{}, {}, {}], steps: [{load: {sent: 100}}, {}, {load: {sent: 20}}]")
	if got := costOf(s); got != 0 {
		t.Errorf("before the first observation, the cost is %v", got)
	}

	s.StartTime = new(metav1.NewMicroTime(time.Unix(1000, 0)))
	s.Network = &v1alpha1.TestedNetwork{Time: metav1.NewMicroTime(time.Unix(1060, 0)), Height: 7}
	if got, want := costOf(s), 3*(60*secondCost+7*blockCost+120*transferCost); got != want {
		t.Errorf("the cost is %v, want %v", got, want)
	}
}

func TestStepHasPassedOnceItsCheckHolds(t *testing.T) {
	const passed = "steps: [{name: a, verdict: Passed}], "

	for status, want := range map[string]bool{
		passed + "checks: [{step: a, name: apply, result: Held}]":    true,
		passed + "checks: [{step: a, name: apply, result: Unknown}]": false,
		passed + "checks: [{step: b, name: apply, result: Unknown}]": true,
		passed + "checks: [{step: a, name: other, result: Unknown}]": true,
		"steps: [{name: b, verdict: Passed}, {name: a}]":             false,
	} {
		if got := hasPassed(parse[v1alpha1.PosTestStatus](t, status), &v1alpha1.TestCheck{Step: "a", Name: "apply"}); got != want {
			t.Errorf("%s: got %v", status, got)
		}
	}
}

func TestTrialRunsUntilTheStepOfTheCheckHasPassed(t *testing.T) {
	const laterFailure = `[{name: a, until: "true"}, {name: b, for: 2s, after: height < 0}]`

	for name, tt := range map[string]struct {
		steps, checkedStep string
		passes             bool
		verdict            v1alpha1.Verdict
	}{
		"a later step does not count":         {laterFailure, "a", true, ""},
		"the step fails":                      {laterFailure, "b", false, v1alpha1.VerdictFailed},
		"a check of the test needs all steps": {laterFailure, "", false, v1alpha1.VerdictFailed},
		"all steps pass":                      {`[{name: a, until: "true"}]`, "", true, v1alpha1.VerdictPassed},
	} {
		got, err := runTrial(t.Context(), load(t, tt.steps), &v1alpha1.TestCheck{Step: tt.checkedStep})
		if err != nil || !got.isValid || got.passes != tt.passes || got.status.Verdict != tt.verdict || got.cost != costOf(got.status) {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

func TestInvalidTestDoesNotRun(t *testing.T) {
	o := load(t, "[{name: a}]")
	o.Test.Spec.Steps[0].Stop = []string{"stranger"}
	ctx, cancel := context.WithCancel(t.Context())

	if got, err := runTrial(ctx, o, &v1alpha1.TestCheck{}); err != nil || got.isValid {
		t.Errorf("got %+v, %v", got, err)
	}

	cancel()
	if _, err := runTrial(ctx, o, &v1alpha1.TestCheck{}); !errors.Is(err, context.Canceled) {
		t.Errorf("after an interrupt, the error is %v", err)
	}
}
