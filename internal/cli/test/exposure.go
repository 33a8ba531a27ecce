package test

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/testfault"
)

// minExposure is how long a command must run under the faults of a step to have met them. A shorter time does not
// even cover the start of most programs. Of a step that is shorter than twice this time, half is enough.
const minExposure = time.Second

// runnerClock converts the times of this host to those in the status of a test, which an operator can write with
// another clock. A status arrives after its time, so the result is early by the smallest delay of any status.
type runnerClock struct{ runner, local time.Time }

func (c *runnerClock) observe(runner, local time.Time) {
	if c.local.IsZero() || runner.After(c.convert(local)) {
		*c = runnerClock{runner, local}
	}
}

func (c *runnerClock) convert(local time.Time) time.Time {
	if c.local.IsZero() {
		return local
	}
	return c.runner.Add(local.Sub(c.local))
}

// exposure is how close a command came to the faults of a step. Of several rounds, the greatest counts.
type exposure int

const (
	exposureMissed      exposure = iota // it did not run for long enough
	exposureUnconnected                 // it ran without a connection to any node
	exposureRefusable                   // the same, but a node that it uses was down: a refused attempt leaves no trace
	exposureMet
)

// exposurePhrases precede the names of steps.
var exposurePhrases = []string{
	exposureMissed:      "missed the faults of",
	exposureUnconnected: "had no connection during",
	exposureRefusable:   "ran while a node that it uses was down in",
	exposureMet:         "met the faults of",
}

// activity is what was observed of a command, in the time of the runner.
type activity struct {
	lifetime period
	contacts map[string][]period // by node
}

// exposureTo compares the command with one run of a step that has started.
func (a activity) exposureTo(step *v1alpha1.TestStep, s *v1alpha1.TestStepStatus) exposure {
	faults := period{s.StartTime.Time, s.StartTime.Add(s.Duration.Duration)}
	if a.lifetime.overlap(faults) < min(minExposure, s.Duration.Duration/2) {
		return exposureMissed
	}

	// A shorter step could fall between two requests of a command that polls all the time.
	faults.end = faults.start.Add(max(s.Duration.Duration, minExposure))

	result := exposureUnconnected
	for node, contacts := range a.contacts {
		window := faults
		if slices.Contains(testfault.Killed(step), node) {
			window.start = s.RequestTime.Time // its connections break before the step starts
			result = exposureRefusable
		}

		if slices.ContainsFunc(contacts, func(p period) bool { return p.overlap(window) >= 0 }) {
			return exposureMet
		}
	}
	return result
}

// groupSteps returns the quoted names of the steps with faults, which can have run in several rounds.
func (a activity) groupSteps(steps []v1alpha1.TestStep, ran []v1alpha1.TestStepStatus) map[exposure][]string {
	names := map[exposure][]string{}
	for _, step := range steps {
		if len(testfault.Of(&step)) == 0 {
			continue
		}

		greatest := exposureMissed
		for _, s := range ran {
			if s.Name == step.Name && s.StartTime != nil {
				greatest = max(greatest, a.exposureTo(&step, &s))
			}
		}
		names[greatest] = append(names[greatest], fmt.Sprintf("%q", step.Name))
	}
	return names
}

// qualify adds the steps to the evidence of a command. Its success says nothing if no fault can have affected it.
func (a activity) qualify(c *v1alpha1.TestCheck, steps []v1alpha1.TestStep, ran []v1alpha1.TestStepStatus) {
	names := a.groupSteps(steps, ran)
	if len(names) == 0 {
		return
	}

	advice := fmt.Sprintf("let it run for at least %v under a fault and use a node meanwhile, "+
		"or shorten the steps before", minExposure)
	if len(a.contacts) == 0 {
		c.Evidence += "; never reached the network"
		advice = "let it connect to POSNET_URLS, and start no network of its own"
		clear(names)
	}

	for e, phrase := range slices.Backward(exposurePhrases) {
		if list := names[exposure(e)]; len(list) > 0 {
			c.Evidence += "; " + phrase + " " + testfault.ListNames(list)
		}
	}

	if len(names[exposureMet])+len(names[exposureRefusable]) == 0 && c.Result == v1alpha1.CheckHeld {
		c.Result = v1alpha1.CheckUnknown
		c.Evidence += ", so it was not tested: " + advice
	}
}
