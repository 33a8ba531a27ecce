package shrink

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/simnet"
)

// newSearch returns a search for the check always of step a, and the list of its attempts.
func newSearch(t *testing.T, always string, soFar Explanation) (*search, *[]string) {
	attempts := new([]string)

	return &search{
		Explanation: soFar,
		failed:      load(t, `[{name: a, until: "true", always: "`+always+`"}]`),
		violated:    &v1alpha1.TestCheck{Step: "a", Name: "always"},
		onAttempt:   func(change string) { *attempts = append(*attempts, change) },
	}, attempts
}

// withResult returns an experiment whose first trial is known. It changes nothing on further schedules.
func withResult(text string, first trial, parts ...experiment) experiment {
	return experiment{
		change:     change{text: text, apply: func(*simnet.Options) {}},
		firstTrial: func() (trial, error) { return first, nil },
		parts:      parts,
	}
}

func TestExplainNeedsAFailureThatItCanRepeat(t *testing.T) {
	o := load(t, "[{name: a}]")
	onAttempt := func(change string) { t.Errorf("it tries the test %s", change) }

	if _, err := Explain(t.Context(), o, onAttempt); err == nil || !strings.Contains(err.Error(), "no check is violated") {
		t.Errorf("without a violation, the error is %v", err)
	}

	o.Test.Status = *parse[v1alpha1.PosTestStatus](t, "checks: [{result: Violated}], nodes: [{}], network: {height: 1000000}")
	o.Test.Status.StartTime = &metav1.MicroTime{}
	if _, err := Explain(t.Context(), o, onAttempt); !errors.Is(err, errTooLarge) {
		t.Errorf("after a million blocks, the error is %v", err)
	}
}

func TestSearchCountsValidTrials(t *testing.T) {
	s, attempts := newSearch(t, "false", Explanation{})

	err := s.tryAll(t.Context(), []experiment{
		withResult("invalid", trial{}),
		withResult("whole", trial{isValid: true, cost: maxTrialCost}, withResult("part", trial{isValid: true})),
		withResult("too long", trial{isValid: true, cost: maxTrialCost + 1}),
	})

	if want := []string{"invalid", "part", "whole", "too long"}; err != nil || !slices.Equal(*attempts, want) {
		t.Errorf("it has tried %q, want %q: %v", *attempts, want, err)
	}
	if s.tried != 3 || s.undecided != 1 || s.Finding() != "" {
		t.Errorf("got %+v, want 3 tried and 1 undecided", s.Explanation)
	}
}

func TestSearchEndsAboveItsBudget(t *testing.T) {
	costing := func(text string, cost time.Duration) experiment {
		return withResult(text, trial{isValid: true, cost: cost})
	}
	s, attempts := newSearch(t, "false", Explanation{})

	err := s.tryAll(t.Context(), []experiment{costing("all", budget), costing("more", 1), costing("none", 0)})
	if want := []string{"all", "more"}; !errors.Is(err, errBudget) || !slices.Equal(*attempts, want) {
		t.Errorf("it has tried %q, want %q: %v", *attempts, want, err)
	}

	if err := s.reproduce(t.Context()); !errors.Is(err, errBudget) || s.schedules != 0 {
		t.Errorf("the unchanged test ran with %d schedules: %v", s.schedules, err)
	}
}

func TestSearchEndsWithTheErrorOfATrial(t *testing.T) {
	s, attempts := newSearch(t, "false", Explanation{})
	broken := errors.New("broken")
	part := experiment{change: change{text: "part"}, firstTrial: func() (trial, error) { return trial{isValid: true}, broken }}

	err := s.tryAll(t.Context(), []experiment{withResult("whole", trial{}, part), withResult("next", trial{})})
	if !errors.Is(err, broken) || len(*attempts) != 1 || s.tried != 0 {
		t.Errorf("it has tried %q: %v", *attempts, err)
	}
}

func TestChangeMustPassWithFurtherSchedules(t *testing.T) {
	s, attempts := newSearch(t, "false", Explanation{})
	lucky := withResult("by luck", trial{isValid: true, passes: true})

	var seeds [6]bool
	remedy := withResult("with a remedy", trial{isValid: true, passes: true})
	remedy.change.apply = func(o *simnet.Options) {
		o.Test.Spec.Steps[0].Always = ""
		seeds[o.Seed-s.failed.Seed] = true
	}

	if err := s.tryAll(t.Context(), []experiment{lucky, withResult("as a whole", trial{}, remedy)}); err != nil {
		t.Fatal(err)
	}

	if want := []string{"by luck", "the unchanged test, schedule 2", "with a remedy"}; !slices.Equal(*attempts, want) {
		t.Errorf("it has tried %q, want %q", *attempts, want)
	}
	if s.Finding() != "the test passes with a remedy" || s.tried != 2 || s.failures != 5 || s.schedules != 5 {
		t.Errorf("got %q: %s", s.Finding(), s.Summary())
	}
	if seeds != [6]bool{false, true, true, true, true, true} {
		t.Errorf("the remedy ran with the schedules %v, want 1 to 5", seeds)
	}
}

func TestSearchEndsIfTheFailureIsRare(t *testing.T) {
	s, attempts := newSearch(t, "true", Explanation{schedules: 23, failures: 6})
	lucky := withResult("by luck", trial{isValid: true, passes: true})

	err := s.tryAll(t.Context(), []experiment{lucky, withResult("next", trial{})})
	if want := []string{"by luck", "the unchanged test, schedule 25"}; err != nil || !slices.Equal(*attempts, want) {
		t.Errorf("it has tried %q, want %q: %v", *attempts, want, err)
	}
	if s.Finding() != "" || !strings.Contains(s.Summary(), "7 of 25 schedules, which is too rare") {
		t.Errorf("got %q: %s", s.Finding(), s.Summary())
	}
}

func TestFurtherSchedulesCountForTheBudget(t *testing.T) {
	s := &search{cost: 100}
	trials, err := s.run(func(schedule int) (trial, error) { return trial{cost: time.Duration(schedule)}, nil }, 3, 2)

	if err != nil || !slices.Equal(trials, []trial{{cost: 3}, {cost: 4}}) || s.cost != 107 {
		t.Errorf("got %+v, %v, and a total cost of %d", trials, err, s.cost)
	}
}

// The search asks for a whole change only if none of its parts helps.
func TestOnlyChangesWithoutPartsRunAhead(t *testing.T) {
	var ran []string
	record := func(text string, parts ...experiment) experiment {
		return experiment{parts: parts, firstTrial: func() (trial, error) {
			ran = append(ran, text)
			return trial{}, nil
		}}
	}

	var workers errgroup.Group
	workers.SetLimit(1)
	err := runAhead(t.Context(), &workers, []experiment{record("whole", record("a"), record("b")), record("c")})

	if err = errors.Join(err, workers.Wait()); err != nil || !slices.Equal(ran, []string{"a", "b", "c"}) {
		t.Errorf("it has run %q: %v", ran, err)
	}
}

// Each step ends at once, although the failure had blocks in both. Longer steps reach at least three.
func TestLongerTrialRefutesAChangeOnlyByTheSameViolation(t *testing.T) {
	for name, tt := range map[string]struct {
		earlier, checked string // fields of the steps
		passes           bool
	}{
		"no violation":                   {passes: true},
		"the same check":                 {checked: "always: blocks < 3"},
		"another check of the step":      {checked: "after: blocks < 3", passes: true},
		"the same check of another step": {earlier: "always: blocks < 3", passes: true},
	} {
		s := &search{
			failed:   load(t, `[{name: a, until: "true", `+tt.earlier+`}, {name: b, until: "true", `+tt.checked+`}]`),
			violated: &v1alpha1.TestCheck{Step: "b", Name: "always", Description: "stake.bob > 0"},
		}
		s.failed.Test.Status = *parse[v1alpha1.PosTestStatus](t, "steps: [{name: a, height: 3}, {name: b, height: 1}]")

		got, err := s.runChange(t.Context(), change{apply: func(*simnet.Options) {}}, 0)
		if err != nil || got.passes != tt.passes {
			t.Fatalf("%s: got %+v, %v", name, got, err)
		}
		if short := costOf(got.status); got.cost <= short {
			t.Errorf("%s: both trials cost %v, and the short one %v", name, got.cost, short)
		}
	}
}
