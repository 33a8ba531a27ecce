package nettest

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestChecklistHasEachFieldOfAStepAndTheBuiltInChecks(t *testing.T) {
	const (
		builtIn = "/agreement /signatures /exits /recovery /liveness"
		entry   = "[{account: dev0, validator: dave, amount: 1}]"
	)
	overall := func(f viewFixture) { f.test.always = viewExpression("true") }

	viewCases[string]{
		{"an empty step", viewOf(""), builtIn},
		{"expressions", viewOf(`{until: "true", after: "true"}, {always: "true"}`), "a/until a/after b/always " + builtIn},
		{"faults and an edit", viewOf("{stop: [dave], censor: [bob], apply: {image: x}}"), "a/stop a/censor a/apply " + builtIn},
		{"delegations", viewOf("{delegate: " + entry + "}, {undelegate: " + entry + "}"), "a/delegate b/undelegate " + builtIn},
		{"a probe with its load", viewOf("{probe: dave}"), "a/probe " + builtIn + " /transfers /rate"},
		{"spec.always", viewOf("").with(overall), "/always " + builtIn},
	}.expect(t, func(f viewFixture) string {
		var status v1alpha1.PosTestStatus
		f.test.Plan(&status)

		var names []string
		for _, c := range status.Checks {
			names = append(names, c.Step+"/"+c.Name)
		}
		return strings.Join(names, " ")
	})
}

func TestChecklistIsPlannedAgainOnlyBeforeTheFirstStep(t *testing.T) {
	planned := func() viewFixture {
		f := viewOf("{name: later}")
		f.status.Checks[0].Name = "stored"
		return f
	}

	viewCases[string]{
		{"a waiting test", planned(), checkAgreement},
		{"a running test", planned().begin(), "stored"},
		{"an aborted test", planned().with(func(f viewFixture) { f.status.Verdict = v1alpha1.VerdictError }), "stored"},
	}.expect(t, func(f viewFixture) string {
		f.test.Plan(f.status)
		return f.status.Checks[0].Name
	})
}

func TestChecklistClaimsNothingOfStepsWithoutStoredChecks(t *testing.T) {
	f := viewOf("{stop: [dave]}, {stop: [dave]}, {name: later, stop: [dave]}")
	f.status.Steps[0].Verdict = v1alpha1.VerdictPassed
	f.status.Checks = nil

	f.test.Plan(f.status)

	for step, want := range map[string]v1alpha1.CheckResult{"a": "Unknown", "b": "Unknown", "later": "Unknown"} {
		if got := f.check(step, "stop").Result; got != want {
			t.Errorf("the check of step %s is %s, want %s", step, got, want)
		}
	}
	if got := strings.Join(f.status.SkippedSteps, ", "); got != "later, final check" {
		t.Errorf("the steps that have not begun are %s", got)
	}
}

func TestChecklistRecordsOneShortLineAtTheCurrentMoment(t *testing.T) {
	f := viewOf("")
	f.ahead = 22
	c := f.check("", checkAgreement)
	c.ZeroInputs = "blocks"

	f.violate(c, "a\nb"+strings.Repeat("c", 1000))

	if c.Result != v1alpha1.CheckViolated || c.Height != 22 || !c.Time.Equal(f.now()) || c.ZeroInputs != "" {
		t.Errorf("the check is %+v", c)
	}
	if want := "a b" + strings.Repeat("c", 509) + "…"; c.Evidence != want {
		t.Errorf("the evidence is %q", c.Evidence)
	}
}

func TestChecklistOutcomeHasTheEvidenceOfItsCheck(t *testing.T) {
	f := viewOf("")

	o := f.giveUp(f.check("", checkExits), "a pod was evicted")
	if o.evidence() != "a pod was evicted" || o.check.Result != v1alpha1.CheckUnknown {
		t.Errorf("the check is %+v", o.check)
	}
	if got := (outcome{verdict: v1alpha1.VerdictError}).evidence(); got != "" {
		t.Errorf("an outcome without a check has the evidence %q", got)
	}
}
