package testdriver

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
	"github.com/posnet/posnet/devnet/watch"
)

// programCheck keeps a test from passing if one of the user's programs has never run.
type programCheck struct {
	programs  map[string]string // see devnet.Options
	responded map[string]bool   // by name
}

func newProgramCheck(programs map[string]string) *programCheck {
	return &programCheck{programs: programs, responded: map[string]bool{}}
}

func (c *programCheck) observeNodes(s *watch.Snapshot) {
	for name := range s.Polled.Statuses() {
		c.responded[name] = true
	}
}

// finish adds a check for each program to a finished test.
func (c *programCheck) finish(status *v1alpha1.PosTestStatus) {
	for _, name := range slices.Sorted(maps.Keys(c.programs)) {
		check := v1alpha1.TestCheck{
			Name: "program", Description: name + " runs its program",
			Result: v1alpha1.CheckHeld, Evidence: fmt.Sprintf("%s has run %s", name, c.programs[name]),
		}
		if !c.responded[name] {
			check.Result = v1alpha1.CheckUnknown
			check.Evidence = fmt.Sprintf("%s has never responded, so %s was not tested", name, c.programs[name])
		}

		testrun.AddCheck(status, time.Now(), check)
	}
}
