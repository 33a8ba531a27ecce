package testcommand

// "posnet test -- COMMAND" runs a user's command while the steps of a test inject faults. The command's success means
// something only if a fault could have affected it. This file decides that for each step with faults, from two observations:
//
//  1. Did the command run for long enough during the step?
//  2. Was it connected to a node during the step?
//
// The result is the command's exposure to the step. If the command succeeds without having been tested by any step, its check
// becomes Unknown instead of Held. For example, a command that exits after 3 s is not tested by a fault that begins after 5 s.

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// minExposure is how long a command must run during a step with faults. Most programs need that long just to start.
const minExposure = time.Second

// requiredOverlap returns how long a command must run during a step of a given duration: minExposure, or half of the step if
// that is less. For example, a step of a minute requires 1 s, and a step of 600 ms requires 300 ms.
func requiredOverlap(stepDuration time.Duration) time.Duration {
	return min(minExposure, stepDuration/2)
}

// exposure is how far the faults of a step can have affected a command. The values are in ascending order.
type exposure int

const (
	// exposureMissed means that the command did not run for long enough during the step.
	exposureMissed exposure = iota
	// exposureUnconnected means that the command ran during the step, but was connected to no node.
	exposureUnconnected
	// exposureNodeDown means that the command was connected to no node, but the step killed a node that it used at another time.
	// The command may have tried that node, and posnet cannot see a refused connection. So this counts as tested.
	exposureNodeDown
	// exposureMet means that the command was connected to a node during the step.
	exposureMet
)

// exposurePhrases describe each exposure in the evidence of a check. The names of the steps follow the phrase.
var exposurePhrases = []string{
	exposureMissed:      "missed the faults of",
	exposureUnconnected: "had no connection during",
	exposureNodeDown:    "ran while a node that it uses was down in",
	exposureMet:         "met the faults of",
}

// activity is what posnet has observed of a command. Its times are those of the test's status: see runnerClock.
type activity struct {
	lifetime period              // from the start of the command to its exit
	contacts map[string][]period // when it was connected to each node; a node that it never reached has no entry
}

// exposureTo returns the exposure to one run of a step. The run must have a start time.
func (a activity) exposureTo(step *v1alpha1.TestStep, run *v1alpha1.TestStepStatus) exposure {
	start, duration := run.StartTime.Time, run.Duration.Duration
	if a.lifetime.overlap(period{start, start.Add(duration)}) < requiredOverlap(duration) {
		return exposureMissed
	}

	// A very short step could fall between two requests of a command that polls all the time. So connections count for at
	// least minExposure from the start of the step.
	end := start.Add(max(duration, minExposure))

	result := exposureUnconnected
	for node, contacts := range a.contacts {
		window := period{start, end}

		// A step starts once its faults have taken effect. The connections to a killed node break before that, so they count
		// from the time at which the faults were requested.
		if slices.Contains(testfault.Killed(step), node) {
			window.start = run.RequestTime.Time
			result = exposureNodeDown
		}

		wasConnected := slices.ContainsFunc(contacts, func(contact period) bool { return contact.overlap(window) >= 0 })
		if wasConnected {
			return exposureMet
		}
	}

	return result
}

// groupSteps returns the quoted names of the steps with faults, by the command's exposure to them. A test that repeats has
// several runs of a step, and the greatest exposure counts. A step that never started is missed.
func (a activity) groupSteps(steps []v1alpha1.TestStep, runs []v1alpha1.TestStepStatus) map[exposure][]string {
	names := map[exposure][]string{}
	for _, step := range steps {
		if len(testfault.Of(&step)) == 0 {
			continue
		}

		greatest := exposureMissed
		for _, run := range runs {
			if run.Name == step.Name && run.StartTime != nil {
				greatest = max(greatest, a.exposureTo(&step, &run))
			}
		}
		names[greatest] = append(names[greatest], fmt.Sprintf("%q", step.Name))
	}

	return names
}

// qualify adds the command's exposure to the evidence of its check. If the command has succeeded although no step has tested
// it, the result becomes Unknown. A test without faults leaves the check as it is.
func (a activity) qualify(check *v1alpha1.TestCheck, steps []v1alpha1.TestStep, runs []v1alpha1.TestStepStatus) {
	names := a.groupSteps(steps, runs)
	if hasFaults := len(names) > 0; !hasFaults {
		return
	}

	if hasReachedNetwork := len(a.contacts) > 0; !hasReachedNetwork {
		check.Evidence += "; never reached the network"
		markUntested(check, "let it connect to POSNET_URLS, and start no network of its own")
		return
	}

	for e, phrase := range slices.Backward(exposurePhrases) { // the greatest exposure first
		if list := names[exposure(e)]; len(list) > 0 {
			check.Evidence += "; " + phrase + " " + testfault.ListNames(list)
		}
	}

	wasTested := len(names[exposureMet]) > 0 || len(names[exposureNodeDown]) > 0
	if !wasTested {
		const advice = "let it run for at least %v under a fault and use a node meanwhile, or shorten the steps before"
		markUntested(check, fmt.Sprintf(advice, minExposure))
	}
}

// markUntested turns a success into Unknown. A command that has failed keeps its result, even without a fault.
func markUntested(check *v1alpha1.TestCheck, advice string) {
	if check.Result == v1alpha1.CheckHeld {
		check.Result = v1alpha1.CheckUnknown
		check.Evidence += ", so it was not tested: " + advice
	}
}
