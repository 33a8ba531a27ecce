package shrink

import (
	"fmt"
	"strings"
)

// Any change reorders messages and draws, so it can help by luck. The unchanged test must therefore fail with enough
// further schedules, and the changed one must pass with all schedules that this took. With these numbers, an irrelevant
// change achieves that less than once in 200 times, whatever share of the schedules fails.
const (
	fewFailures, fewSchedules = 5, 8
	maxFailures, maxSchedules = 7, 24
)

// Explanation is the result of experiments with a failed test.
type Explanation struct {
	step     string   // that has failed; empty: a check of the whole test has
	findings []string // the texts of the changes that make it pass, each one alone

	tried     int // valid changes
	undecided int // of those, whose simulation cost too much

	schedules int // further ones with which the unchanged test ran
	failures  int // of those, with which it did not pass
}

// Finding says which changes make the test pass; empty: none is known. If a failure takes two things, such as two
// stopped validators, no experiment can prefer one, so it names both.
func (e Explanation) Finding() string {
	if len(e.findings) == 0 {
		return ""
	}

	subject := "the test"
	if e.step != "" {
		subject = fmt.Sprintf("step %q", e.step)
	}
	return subject + " passes " + strings.Join(e.findings, ", or ")
}

// Summary says what supports the finding, or why there is none.
func (e Explanation) Summary() string {
	failures := fmt.Sprintf("the unchanged test failed with %d of %d schedules", e.failures+1, e.schedules+1)

	var text string
	switch decided := e.tried - e.undecided; {
	case e.dependsOnSchedule():
		text = failures + ", which is too rare to tell a cause from luck"
	case len(e.findings) > 0:
		text = fmt.Sprintf("%s; %d of %d single changes passed with all of them", failures, len(e.findings), decided)
	case decided > 0:
		text = fmt.Sprintf("no single change makes it pass reliably (%d tried)", decided)
	default:
		text = "no result"
	}

	if e.undecided > 0 {
		text += fmt.Sprintf("; %d of the changes took too long to simulate", e.undecided)
	}
	return text
}

// dependsOnSchedule reports whether the unchanged test passes so often that any change could seem to help.
func (e Explanation) dependsOnSchedule() bool {
	return e.schedules+e.missingFailures() > maxSchedules
}

// missingFailures returns how often the unchanged test must still fail before a change can be blamed.
func (e Explanation) missingFailures() int {
	if missing := fewFailures - e.failures; e.schedules+missing <= fewSchedules {
		return missing
	}
	return maxFailures - e.failures
}
