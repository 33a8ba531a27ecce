package converge

import (
	"slices"
	"time"
)

// A validator is on trial from its release or failure until its pod has shown that the template works. Only meanwhile may its
// StatefulSet replace the pod, so that the edits of other programs take their turn in a rollout too. The partition of
// the StatefulSet stores the trial, which therefore outlasts the pod and the operator.

func (s *State) minReady() time.Duration {
	return time.Duration(s.Spec.Disruption.MinReadySeconds) * time.Second
}

func (v Validator) isOnTrial() bool { return v.IsReleased && v.Applied }

// runsTemplate reports whether the pod has the desired template, and has not failed with it.
func (v Validator) runsTemplate() bool { return v.Pod == PodCurrent && v.Failure.Message == "" }

// hasPassed reports whether a validator with the desired template lets a rollout continue.
func (v Validator) hasPassed(minReady time.Duration) bool {
	return v.runsTemplate() && v.CountsForQuorum && !v.IsUnheard && v.PodReady && v.ReadyFor >= minReady
}

// mayBlameTemplate reports whether a failure of the pod would be an argument against its template.
func (v Validator) mayBlameTemplate() bool {
	return v.isOnTrial() && v.CannotRestart == ""
}

// isTemplateInDoubt reports whether a validator on trial has not started. It need not count for the quorum, because it may wait
// for the stuck pods that this holds back.
//
// A revert can return to a template whose trial another edit has ended. Its pod must have run for long enough, too.
func isTemplateInDoubt(validators []Validator, minReady time.Duration) bool {
	return slices.ContainsFunc(validators, func(v Validator) bool {
		hasStarted := v.runsTemplate() && v.PodRunning
		isUnproven := v.Applied && hasStarted && v.ReadyFor < minReady

		return v.CannotRestart == "" && (isUnproven || (v.isOnTrial() && !hasStarted))
	})
}

// continueTrials sets Actions.Trial during a rollout.
func continueTrials(s *State, a *Actions) {
	for _, v := range s.Validators {
		hasFailed := v.Applied && v.isStuck() && !v.FailureMayEnd
		continues := (v.isOnTrial() && !v.hasPassed(s.minReady()) || hasFailed) && !v.isIrreplaceable()
		if continues || v.IsNew || slices.Contains(a.Release, v.Name) {
			a.Trial = append(a.Trial, v.Name)
		}
		a.Recheck = a.Recheck || continues && v.PodReady
	}
}

// suspendTrials gives the desired template to all validators of a hibernating network, unless it has not worked for one.
func suspendTrials(s *State, a *Actions) {
	isRollingOut := slices.ContainsFunc(s.Validators, func(v Validator) bool { return !v.Applied && !v.IsNew })

	a.Trial = names(s.Validators, func(v Validator) bool {
		// A revert can return to a template whose trial an edit has interrupted.
		v.IsReleased = v.IsReleased || isRollingOut && v.Pod == PodCurrent && !v.isIrreplaceable()
		hasWorked := v.runsTemplate() && v.PodReady && v.ReadyFor >= s.minReady() && !v.IsUnheard
		return v.mayBlameTemplate() && !hasWorked
	})
	a.updatesAll = len(a.Trial) == 0
}
