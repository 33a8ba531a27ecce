package shrink

import "testing"

func TestFindingNamesTheStepAndEachChange(t *testing.T) {
	for want, e := range map[string]Explanation{
		"":                                 {step: "a", tried: 3},
		"the test passes without the load": {findings: []string{"without the load"}},
		`step "a" passes without x, or without y`: {step: "a", findings: []string{"without x", "without y"}},
	} {
		if got := e.Finding(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The schedules in a summary include the one of the original failure.
func TestSummary(t *testing.T) {
	for _, tt := range []struct {
		explanation Explanation
		want        string
	}{
		{Explanation{}, "no result"},
		{Explanation{tried: 1}, "no single change makes it pass reliably (1 tried)"},
		{Explanation{tried: 2, undecided: 2}, "no result; 2 of the changes took too long to simulate"},
		{
			Explanation{tried: 4, undecided: 1},
			"no single change makes it pass reliably (3 tried); 1 of the changes took too long to simulate",
		},
		{
			Explanation{findings: []string{"x", "y"}, tried: 8, schedules: 7, failures: 5},
			"the unchanged test failed with 6 of 8 schedules; 2 of 8 single changes passed with all of them",
		},
		{
			Explanation{tried: 1, schedules: 19, failures: 1},
			"the unchanged test failed with 2 of 20 schedules, which is too rare to tell a cause from luck",
		},
	} {
		if got := tt.explanation.Summary(); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func TestBlameNeedsFiveFailuresOfEightOrSevenOfTwentyFour(t *testing.T) {
	for _, tt := range []struct {
		failures, schedules, missing int
		isTooRare                    bool
	}{
		{0, 0, 5, false},
		{2, 5, 3, false},
		{1, 5, 6, false},
		{5, 8, 0, false},
		{5, 9, 2, false},
		{6, 23, 1, false},
		{7, 24, 0, false},
		{6, 24, 1, true},
		{0, 18, 7, true},
	} {
		e := Explanation{failures: tt.failures, schedules: tt.schedules}
		if e.missingFailures() != tt.missing || e.dependsOnSchedule() != tt.isTooRare {
			t.Errorf("%+v: %d are missing, and too rare is %v", tt, e.missingFailures(), e.dependsOnSchedule())
		}
	}
}
