package nettest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/types"
)

// CommandState is the state of the user's command, which runs outside of the network.
type CommandState string

const (
	// CommandNone: the test waits for no command.
	CommandNone CommandState = ""
	// CommandRunning keeps the final check from passing.
	CommandRunning CommandState = "running"
	// CommandExited lets it pass when the last records of the command have had their effect.
	CommandExited CommandState = "exited"
)

// CommandTTL ends the state CommandRunning if v1alpha1.AnnotationCommand does not change, so that a killed client holds no test forever.
// That annotation passes a CommandState to the operator.
const CommandTTL = time.Minute

// checkSettlement exists in a test that waits for a command. Its time and height are those of the first final check
// after the exit.
const checkSettlement = "settlement"

// HasAwaitedCommand reports whether the checks of a test have outlasted its command.
func HasAwaitedCommand(status *v1alpha1.PosTestStatus) bool {
	return resultOf(status, checkSettlement) == v1alpha1.CheckHeld
}

// HasRecovered reports whether the network is whole again after the last step.
func HasRecovered(status *v1alpha1.PosTestStatus) bool {
	return resultOf(status, checkRecovery) == v1alpha1.CheckHeld
}

// ExtendFirstStep makes the time of the first step count from the last observation, so that its faults stay in place
// for a command that is still starting. It has no effect on later steps.
func ExtendFirstStep(status *v1alpha1.PosTestStatus) {
	if len(status.Steps) == 1 && status.Verdict == "" {
		first := &status.Steps[0]
		first.Extension.Duration = max(first.Extension.Duration, first.Duration.Duration)
	}
}

// resultOf returns that of a check of the whole test; empty: there is no such check.
func resultOf(status *v1alpha1.PosTestStatus, name string) v1alpha1.CheckResult {
	if c := findCheck(status, func(c *v1alpha1.TestCheck) bool { return c.Name == name }); c != nil {
		return c.Result
	}
	return ""
}

// AddCommandFailure begins the cause of a finished test with the exit code of its command, unless a check had been
// violated before. A crashed node stays first: the command can notice the crash before the test does.
func AddCommandFailure(status *v1alpha1.PosTestStatus, exit time.Time, code int) {
	exits := resultOf(status, checkExits)
	isInterfered := status.Verdict == v1alpha1.VerdictError && exits != v1alpha1.CheckHeld
	if exits == v1alpha1.CheckViolated || isInterfered {
		return
	}

	end := status.CompletionTime
	if c := findCheck(status, func(c *v1alpha1.TestCheck) bool { return c.Result == v1alpha1.CheckViolated }); c != nil {
		end = cmp.Or(c.Time, end)
	}
	if end == nil || !exit.Before(end.Time) {
		return
	}

	cause := fmt.Sprintf("the command failed with exit code %d, %v earlier", code, end.Sub(exit).Round(time.Millisecond))
	if status.Cause != "" {
		cause += "; " + status.Cause
	}
	status.Cause = printable.Line(cause, maxEvidenceBytes)
}

// commandWatch extends the final check beyond the exit of the command.
type commandWatch struct{ *view }

// observe updates the check of the command. It returns the height at the exit; 0: there was none.
func (w commandWatch) observe() int64 {
	if w.Command == CommandNone {
		isSettlement := func(c v1alpha1.TestCheck) bool { return c.Name == checkSettlement }
		w.status.Checks = slices.DeleteFunc(w.status.Checks, isSettlement)
		return 0
	}

	c := w.check("", checkSettlement)
	if c.Time == nil {
		c.Description = "all checks continue until the command has exited, and its records have left the pools"
		if w.Command == CommandExited {
			w.record(c, v1alpha1.CheckUnknown, "")
		}
	}
	return c.Height
}

// await holds up the test unless it may pass. It is called when all other checks hold. The records may stay in
// the pools up to a time limit.
func (w commandWatch) await(limit time.Duration) outcome {
	if w.Command == CommandNone || HasAwaitedCommand(w.status) {
		return outcome{}
	}

	// Also if the check holds now, one more observation follows: this one can have read the accounts from a node
	// that lacks the last block.
	w.wait("the final check waits for the command and its records")
	c := w.check("", checkSettlement)
	if c.Time == nil {
		return outcome{}
	}

	node := w.findOlderPool(c)
	stuck := fmt.Sprintf("%v after the exit of the command, the pool of %s still has earlier records", limit, node)
	switch {
	case node == "":
		c.Result = v1alpha1.CheckHeld
		c.Evidence = "the command has exited, and no pool has an earlier record"
	case w.Time.Sub(c.Time.Time) < limit:
	case w.test.always != nil && uses(w.test.always, slices.Concat(accountVariables, stakingVariables)...):
		return w.giveUp(c, stuck+", so spec.always has not seen their effect: use a builder rule that commits them")
	default:
		c.Result = v1alpha1.CheckHeld
		c.Evidence = stuck + ", but spec.always reads no tokens"
	}
	return outcome{}
}

// findOlderPool returns a node whose pool has a record from before the exit; empty: there is none. A record
// without a time of arrival counts as such a record.
func (w commandWatch) findOlderPool(exit *v1alpha1.TestCheck) string {
	for _, n := range w.status.Nodes {
		switch s := w.Nodes[n.Name].Status; {
		case s == nil || s.PoolSize == 0:
		case !types.Time(s.PoolOldest).Std().After(exit.Time.Time):
			return n.Name
		}
	}
	return ""
}
