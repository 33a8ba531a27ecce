package testcommand

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/usercommand"
)

// This file decides whether the command has passed, and what follows from it. It uses no clock, no file and no process.

// quickFailure is the time after its first connection within which the failure of a command ends the built-in test.
// After a later failure the steps continue, so that the report shows what became of the command's payments.
const quickFailure = 2 * time.Second

// isPointless reports whether the remaining steps may be skipped after the end of the command. The built-in test is
// only about the command. One that was interrupted has no result yet.
func (c *Check) isPointless(firstContact time.Time, hasConnected bool) bool {
	if isUndecided := c.options.isBuiltIn && c.run.Test.Status.Verdict == ""; !isUndecided {
		return false
	}
	if hasConnected {
		return c.check.Result == v1alpha1.CheckViolated && c.record.End.Sub(firstContact) < quickFailure
	}
	return c.check.Result != v1alpha1.CheckUnknown
}

// earlyVerdict is that of a test whose steps were skipped.
func earlyVerdict(command v1alpha1.CheckResult) v1alpha1.Verdict {
	if command == v1alpha1.CheckViolated {
		return v1alpha1.VerdictFailed
	}
	return v1alpha1.VerdictError
}

// recordExit sets the check of the command from the results of usercommand.RunGroup. cause is why it was stopped.
func (c *Check) recordExit(code int, err, cause error) {
	switch isStopped := errors.Is(err, usercommand.ErrStopped); {
	case isStopped && errors.Is(cause, errCommandTimeout):
		c.check.Result = v1alpha1.CheckViolated
		c.check.Evidence = fmt.Sprintf("did not exit within the time limit of %v (--command-timeout)", c.timeout)
		c.record.Outcome = fmt.Sprintf("did not exit within %v", c.timeout)
	case isStopped:
		c.check.Evidence = fmt.Sprintf("%v: %v", err, cause)
		c.record.Outcome = "was stopped"
	case err != nil:
		c.check.Evidence = err.Error()
		c.record.Outcome = "could not run"
	default:
		c.exitCode = code
		c.check.Result = v1alpha1.CheckHeld
		c.record.Outcome = "passed"
		if code != 0 {
			c.check.Result = v1alpha1.CheckViolated
			c.record.Outcome = fmt.Sprintf("failed with exit code %d", code)
		}
		c.check.Evidence = fmt.Sprintf("exit code %d after %v",
			code, c.record.End.Sub(c.record.Start).Round(time.Millisecond))
	}
}
