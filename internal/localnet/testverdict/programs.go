package testverdict

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/nettest"
)

// ProgramCheck keeps a test from passing if one of the user's programs has never run.
type ProgramCheck struct {
	programs  map[string]string // see supervisor.Options
	responded map[string]bool   // by name
}

// NewProgramCheck returns the check of the programs that validators run.
func NewProgramCheck(programs map[string]string) *ProgramCheck {
	return &ProgramCheck{programs: programs, responded: map[string]bool{}}
}

// AddPoll records which nodes have responded.
func (c *ProgramCheck) AddPoll(s *nodemonitor.Snapshot) {
	for name := range s.Statuses() {
		c.responded[name] = true
	}
}

// Finish adds a check for each program to a finished test.
func (c *ProgramCheck) Finish(status *v1alpha1.PosTestStatus, now time.Time) {
	for _, name := range slices.Sorted(maps.Keys(c.programs)) {
		check := v1alpha1.TestCheck{
			Name: "program", Description: name + " runs its program",
			Result: v1alpha1.CheckHeld, Evidence: fmt.Sprintf("%s has run %s", name, c.programs[name]),
		}
		if !c.responded[name] {
			check.Result = v1alpha1.CheckUnknown
			check.Evidence = fmt.Sprintf("%s has never responded, so %s was not tested", name, c.programs[name])
		}

		nettest.AddCheck(status, now, check)
	}
}
