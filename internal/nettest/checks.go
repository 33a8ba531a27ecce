package nettest

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
)

// The checks of a step are named after its fields. So are its faults, and always of the whole test.
const (
	checkApply      = "apply"
	checkDelegate   = "delegate"
	checkUndelegate = "undelegate"
	checkProbe      = "probe"
	checkAlways     = "always"
	checkUntil      = "until"
	checkAfter      = "after"
)

// The checks of the whole test.
const (
	checkAgreement  = "agreement"
	checkSignatures = "signatures"
	checkExits      = "exits"
	checkRecovery   = "recovery"
	checkLiveness   = "liveness"
	checkTransfers  = "transfers"
	checkRate       = "rate"
)

// maxEvidenceBytes keeps the status of the largest test, with 758 checks, far below the 1.5 MiB of etcd.
const maxEvidenceBytes = 512

// Plan lists the steps and checks in a status that has none, as the first Update does. It completes the
// report of a test that is aborted before that.
func (t *Test) Plan(status *v1alpha1.PosTestStatus) {
	if len(status.Checks) > 0 && (len(status.Steps) > 0 || status.Verdict != "") {
		return
	}

	status.SkippedSteps = t.stepNames(len(status.Steps))
	status.Checks = nil
	for i := range t.steps {
		status.Checks = append(status.Checks, t.steps[i].checks()...)
	}

	if t.always != nil {
		status.Checks = append(status.Checks, newCheck("", checkAlways, t.always.String()))
	}
	status.Checks = append(status.Checks,
		newCheck("", checkAgreement, "the nodes follow the protocol, and give the same responses about each height"),
		newCheck("", checkSignatures, "no validator signs conflicting messages unless the test orders it"),
		newCheck("", checkExits, "no node exits unless the test causes it"),
		newCheck("", checkRecovery, "at the end, all nodes have all blocks and all validators vote"),
		newCheck("", checkLiveness, "at the end, the chain can commit as far as its builder rules allow"),
	)
	if t.load != nil {
		status.Checks = append(status.Checks,
			newCheck("", checkTransfers, "each transfer of "+ownLoad+" is committed exactly once"),
			newCheck("", checkRate, ownLoad+" reaches its rate, or the reason is known"),
		)
	}
}

func (t *Test) stepNames(from int) []string {
	var names []string
	for _, s := range t.steps[from:] {
		names = append(names, s.Name)
	}
	return names
}

func (s *step) checks() []v1alpha1.TestCheck {
	var list []v1alpha1.TestCheck
	for _, f := range s.faults {
		list = append(list, newCheck(s.Name, f.Field, f.Description))
	}

	if s.Apply != nil {
		list = append(list, newCheck(s.Name, checkApply, "the edit is rolled out"))
	}
	for _, field := range []string{checkDelegate, checkUndelegate} {
		if description := s.describeDelegations(field); description != "" {
			list = append(list, newCheck(s.Name, field, description))
		}
	}
	if s.Probe != "" {
		list = append(list, newCheck(s.Name, checkProbe, s.Probe+" keeps the rules for records"))
	}
	if s.always != nil {
		list = append(list, newCheck(s.Name, checkAlways, s.Always))
	}
	if s.until != nil {
		list = append(list, newCheck(s.Name, checkUntil, s.Until))
	}
	if s.after != nil {
		list = append(list, newCheck(s.Name, checkAfter, s.After))
	}
	return list
}

func newCheck(step, name, description string) v1alpha1.TestCheck {
	return v1alpha1.TestCheck{Step: step, Name: name, Description: description, Result: v1alpha1.CheckUnknown}
}

// checklist decides the checks in a status.
type checklist struct {
	status *v1alpha1.PosTestStatus
	at     time.Time // the current moment of the history
	ahead  int64     // the height at that moment, while the status has not reached it
}

// height returns that of the newest block at the current moment.
func (l *checklist) height() int64 { return max(l.ahead, l.status.Network.Height) }

// check returns a check of a step, or of the whole test. It adds one that a stored status lacks.
func (l *checklist) check(step, name string) *v1alpha1.TestCheck {
	c := findCheck(l.status, func(c *v1alpha1.TestCheck) bool { return c.Step == step && c.Name == name })
	if c != nil {
		return c
	}

	l.status.Checks = append(l.status.Checks, newCheck(step, name, ""))
	return &l.status.Checks[len(l.status.Checks)-1]
}

// findCheck returns the first check that matches; nil: none does.
func findCheck(status *v1alpha1.PosTestStatus, matches func(*v1alpha1.TestCheck) bool) *v1alpha1.TestCheck {
	for i := range status.Checks {
		if c := &status.Checks[i]; matches(c) {
			return c
		}
	}
	return nil
}

// record sets the result of a check, at the current moment.
func (l *checklist) record(c *v1alpha1.TestCheck, result v1alpha1.CheckResult, evidence string) {
	c.Result = result
	c.Evidence = printable.Line(evidence, maxEvidenceBytes)
	c.ZeroInputs = ""
	c.Time = &metav1.MicroTime{Time: l.at}
	if l.status.Network != nil {
		c.Height = l.height()
	}
}

// holdIf records that a check held, or else why it is still unknown.
func (l *checklist) holdIf(c *v1alpha1.TestCheck, isHeld bool, evidence string) {
	if isHeld {
		l.record(c, v1alpha1.CheckHeld, evidence)
	} else {
		l.record(c, v1alpha1.CheckUnknown, evidence)
	}
}

// outcome ends the current step. With the zero value, the step continues.
type outcome struct {
	verdict v1alpha1.Verdict
	message string
	check   *v1alpha1.TestCheck // that has led to it; nil: none
	failed  *result             // the false expression of that check; nil: it has none

	isTimeout bool // the verdict is Failed only because a time limit has passed
}

func (o outcome) evidence() string {
	if o.check == nil {
		return ""
	}
	return o.check.Evidence
}

// violate records that the history contradicts a check. It is the only source of the verdict Failed.
func (l *checklist) violate(c *v1alpha1.TestCheck, evidence string) outcome {
	l.record(c, v1alpha1.CheckViolated, evidence)
	return outcome{verdict: v1alpha1.VerdictFailed, message: evidence, check: c}
}

// timeOut is violate for a check that has not held within its time limit.
func (l *checklist) timeOut(c *v1alpha1.TestCheck, evidence string) outcome {
	o := l.violate(c, evidence)
	o.isTimeout = true

	return o
}

// giveUp records that a check cannot be decided.
func (l *checklist) giveUp(c *v1alpha1.TestCheck, reason string) outcome {
	l.record(c, v1alpha1.CheckUnknown, reason)
	return outcome{verdict: v1alpha1.VerdictError, message: reason, check: c}
}
