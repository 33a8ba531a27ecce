package testreport

import (
	"regexp"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestTextOfFailureHasLastEvents(t *testing.T) {
	r := tenSeconds(v1alpha1.TestStep{})
	s := &r.Test.Status
	s.Steps[0].FromHeight, s.Steps[0].Height, s.Steps[0].InFlight = 3, 4, 2
	for i := range 7 {
		e := event(i+1, "bob", "deposit")
		e.Account, e.Amount, e.Reason = "dev0", 30, "delegate"
		s.Events = append(s.Events, e)
	}
	finish := func() string {
		var out strings.Builder
		NewProgress(&out, false).Finish(r)
		return out.String()
	}

	want := `(?s)height 3 to 4 \(1 in flight\).*LAST EVENTS\n +3s +3 +bob +deposit of 30 \(dev0, delegate\)\n.* 7s `
	if got := finish(); !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("got\n%s\nwant %s", got, want)
	}

	s.Verdict = v1alpha1.VerdictPassed
	if got := finish(); strings.Contains(got, "deposit") {
		t.Errorf("a test that passed has events:\n%s", got)
	}
}

func TestJUnitHasCaseForAlways(t *testing.T) {
	for result, want := range map[v1alpha1.CheckResult][3]int{ // failures, errors, skipped
		v1alpha1.CheckHeld:     {1, 0, 0},
		v1alpha1.CheckViolated: {2, 0, 0},
		v1alpha1.CheckUnknown:  {1, 0, 1},
	} {
		r := tenSeconds(v1alpha1.TestStep{})
		r.Test.Status.Checks = []v1alpha1.TestCheck{
			{Name: "always", Step: "a", Result: v1alpha1.CheckViolated},
			{Name: "always", Result: result},
		}

		s := newSuite(r, "test")
		if len(s.Cases) != 2 || s.Cases[1].Name != "spec.always" || [3]int{s.Failures, s.Errors, s.Skipped} != want {
			t.Errorf("%s: got %+v, want the counts %v", result, s, want)
		}
	}
}

func TestShortfallIsShownAsBelow(t *testing.T) {
	for message, want := range map[string]v1alpha1.CheckResult{"": v1alpha1.CheckHeld, "a cause": resultBelow} {
		r := tenSeconds(v1alpha1.TestStep{})
		s := &r.Test.Status
		s.Steps[0].Verdict, s.Steps[0].Message, s.Steps[0].Load = v1alpha1.VerdictPassed, message, &v1alpha1.TestLoadStatus{}
		s.Checks = []v1alpha1.TestCheck{{Name: "rate", Result: v1alpha1.CheckHeld}}

		row := checkTable(s)[2]
		inReport := runView{Status: s}.Checks("")[0].Result
		if !strings.Contains(row, string(want)) || inReport != want || s.Checks[0].Result != v1alpha1.CheckHeld {
			t.Errorf("want %s: the terminal has %q, the report %s, and the status %s", want, row, inReport, s.Checks[0].Result)
		}
	}
}

// An experiment has one Progress for all its runs.
func TestProgressPrintsTheStepsOfEachRun(t *testing.T) {
	var out strings.Builder
	p := NewProgress(&out, false)

	for _, name := range []string{"first", "second"} {
		status := v1alpha1.PosTestStatus{Verdict: v1alpha1.VerdictPassed, Steps: []v1alpha1.TestStepStatus{{Name: name}}}
		p.Finish(&Run{Test: &v1alpha1.PosTest{Status: status}})

		if !strings.Contains(out.String(), name) {
			t.Errorf("the step %s is missing:\n%s", name, &out)
		}
	}
}
