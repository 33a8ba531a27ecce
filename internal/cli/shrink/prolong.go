package shrink

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/basics/quorum"
)

// A change of pace can make a test end before the effect that has failed it. For example, a ban changes the stakes
// three blocks later, and with slower blocks, the test ends after one. Such a change is no remedy. So a trial that
// passes sooner than the failure occurred is repeated with longer steps.

const (
	// extraBlocks lets the effect arrive later than it did in the failure. It is the longest delay of a penalty.
	extraBlocks = quorum.WeightDelay + 1
	// extraTime is the same for effects that grow with time.
	extraTime = time.Second
	// slowBlockTime is how long a longer step waits for each block. A slower chain counts as halted.
	slowBlockTime = 5 * time.Second
	// recoveryStep takes the place of the final check, which ends with its first block.
	recoveryStep = "recovery of the experiment"
)

var (
	// stateTerms are the variables that change after some number of blocks.
	stateTerms = regexp.MustCompile(`\b(stake|ownStake|jailed|banned|burned|slashed|rewards|balance|delegated|unbonding)\b`)
	// waitTerms are the variables that grow with the duration of a fault.
	waitTerms = regexp.MustCompile(`\b(maxBlockTime|pool|load\.(p50|p99|slowdown))\b`)
)

// prolong lengthens the steps of a trial that were shorter than in the failure. It reports whether there is one.
func prolong(spec *v1alpha1.PosTestSpec, passed, failed *v1alpha1.PosTestStatus, violated *v1alpha1.TestCheck) bool {
	switch expression := violated.Description; {
	case violated.Name != "always" && violated.Name != "after": // no effect follows a check that waits for one
		return false
	case stateTerms.MatchString(expression):
		return addBlocks(spec, passed, failed)
	case waitTerms.MatchString(expression):
		return addTime(spec, passed, failed)
	}
	return false
}

// addBlocks considers all steps up to the failure, because the effect of a fault can follow in a later step.
func addBlocks(spec *v1alpha1.PosTestSpec, passed, failed *v1alpha1.PosTestStatus) (isLonger bool) {
	for i, original := range failed.Steps {
		blocks := countBlocks(&original)
		if blocks > 0 && i == len(failed.Steps)-1 {
			blocks += extraBlocks
		}

		short := findStatus(passed, original.Name)
		if short == nil || countBlocks(short) >= blocks {
			continue
		}

		s := findStep(spec, original.Name)
		if s == nil { // the final check
			spec.Steps = append(spec.Steps, step{Name: recoveryStep})
			s = &spec.Steps[len(spec.Steps)-1]
		}

		until := fmt.Sprint("blocks >= ", blocks)
		if s.Until != "" {
			until += " && (" + s.Until + "\n)" // the expression can end with a comment
		}
		s.Until = until
		s.For.Duration += time.Duration(blocks) * slowBlockTime
		isLonger = true
	}
	return isLonger
}

// addTime makes the step of the failure last for a fixed time, if its until has ended it sooner.
func addTime(spec *v1alpha1.PosTestSpec, passed, failed *v1alpha1.PosTestStatus) (isLonger bool) {
	original := failed.Steps[len(failed.Steps)-1]
	s := findStep(spec, original.Name)
	short := findStatus(passed, original.Name)
	if s == nil || short == nil || short.Duration.Duration >= original.Duration.Duration {
		return false
	}

	s.Until = ""
	s.For.Duration = original.Duration.Duration + extraTime
	return true
}

// countBlocks returns the variable blocks at the end of a step.
func countBlocks(s *v1alpha1.TestStepStatus) int64 { return max(0, s.Height-s.FromHeight-s.InFlight) }

// findStep returns nil for the final check, and for a step that a change has removed.
func findStep(spec *v1alpha1.PosTestSpec, name string) *step {
	if i := slices.IndexFunc(spec.Steps, func(s step) bool { return s.Name == name }); i >= 0 {
		return &spec.Steps[i]
	}
	return nil
}

// findStatus returns nil for a step that has not run.
func findStatus(status *v1alpha1.PosTestStatus, name string) *v1alpha1.TestStepStatus {
	if i := slices.IndexFunc(status.Steps, func(s v1alpha1.TestStepStatus) bool { return s.Name == name }); i >= 0 {
		return &status.Steps[i]
	}
	return nil
}
