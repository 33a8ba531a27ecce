package test

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/cli/usage"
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
func (d *testDirs) discardsLogs(verdict v1alpha1.Verdict) bool {
	return d.parent == "" && verdict == v1alpha1.VerdictPassed
}
