package test

import (
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testfault"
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

// exposure has the quoted names of the steps with faults, by whether a command has met them.
type exposure struct{ met, missed []string }

// measureExposure compares the time of a command with that of the steps, which can have run in several rounds.
func measureExposure(steps []v1alpha1.TestStep, ran []v1alpha1.TestStepStatus, start, end time.Time) exposure {
	var e exposure
	for _, step := range steps {
		isMet := slices.ContainsFunc(ran, func(s v1alpha1.TestStepStatus) bool {
			if s.Name != step.Name || s.StartTime == nil {
				return false
			}

			length := s.Duration.Duration
			overlap := min(end.Sub(s.StartTime.Time), length) - max(start.Sub(s.StartTime.Time), 0)
			return overlap >= min(minExposure, length/2)
		})

		switch name := fmt.Sprintf("%q", step.Name); {
		case len(testfault.Of(&step)) == 0:
		case isMet:
			e.met = append(e.met, name)
		default:
			e.missed = append(e.missed, name)
		}
	}
	return e
}

// qualify adds the steps to the evidence of a command. Its success says nothing if it has missed all faults.
func (e exposure) qualify(c *v1alpha1.TestCheck) {
	if len(e.met) > 0 {
		c.Evidence += "; met the faults of " + testfault.ListNames(e.met)
	}
	if len(e.missed) > 0 {
		c.Evidence += "; missed the faults of " + testfault.ListNames(e.missed)
	}

	if len(e.met) == 0 && len(e.missed) > 0 && c.Result == v1alpha1.CheckHeld {
		c.Result = v1alpha1.CheckUnknown
		c.Evidence += fmt.Sprintf(", so it was not tested: let it run for at least %v under a fault, "+
			"or shorten the steps before", minExposure)
	}
}
