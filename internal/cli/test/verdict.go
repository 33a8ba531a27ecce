package test

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/usercommand"
)

// This file decides what counts as passed, and what follows from it. It uses no clock, no file and no process.

func verdictError(runs []*testreport.Run) error {
	count := map[v1alpha1.Verdict]int{}
	for _, r := range runs {
		count[r.Test.Status.Verdict]++
	}

	if failed := count[v1alpha1.VerdictFailed]; failed > 0 {
		return fmt.Errorf("%d of %d tests failed", failed, len(runs))
	}
	if unknown := len(runs) - count[v1alpha1.VerdictPassed]; unknown > 0 {
		return usage.Unknown(fmt.Errorf("%d of %d tests could not run", unknown, len(runs)))
	}
	return nil
}

// isWorse reports whether a run decides the verdict of an experiment before another one does. A failure counts more
// than an error, as in verdictError. Of equal verdicts, that with the lower index counts, whichever has ended first.
func isWorse(verdict v1alpha1.Verdict, index int, other v1alpha1.Verdict, otherIndex int) bool {
	if verdict == other {
		return index < otherIndex
	}
	return verdict == v1alpha1.VerdictFailed || other == v1alpha1.VerdictPassed
}

// discardsLogs reports whether the directory of a test is deleted. That of --dir belongs to the user.
func (f *testFlags) discardsLogs(verdict v1alpha1.Verdict) bool {
	return f.dir == "" && verdict == v1alpha1.VerdictPassed
}

// quickFailure is the time after its first connection within which the failure of a command ends the built-in test.
// After a later failure the steps continue, so that the report shows what became of the command's payments.
const quickFailure = 2 * time.Second

// isPointless reports whether the remaining steps may be skipped after the end of the command. The built-in test is
// only about the command. One that was interrupted has no result yet.
func (c *CommandCheck) isPointless(firstContact time.Time, hasConnected bool) bool {
	if isUndecided := c.flags.isBuiltIn && c.run.Test.Status.Verdict == ""; !isUndecided {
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
func (c *CommandCheck) recordExit(code int, err, cause error) {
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
