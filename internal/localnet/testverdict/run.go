// Package testverdict decides what the processes and the host add to the verdict of a network test. It is pure: package
// testdriver observes them, and package nettest judges the chain.
package testverdict

import (
	"errors"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// startAttempts is the number of attempts to start a network. Another program can take a free port
// before a validator listens on it.
const startAttempts = 3

// startError is a validator.StartError.
type startError interface {
	error
	IsPortTaken() bool
}

// ShouldRetry reports whether a test discards its status and starts again after an attempt, of which the first is 1.
// Only a taken port allows that, because any other error could hide a node that fails at times.
func ShouldRetry(status *v1alpha1.PosTestStatus, err error, attempt int) bool {
	isFinished := status.Verdict != "" // the error is that of a validator that was starting at the end
	start, isStartError := errors.AsType[startError](err)
	isPortTaken := isStartError && start.IsPortTaken()

	return isPortTaken && !isFinished && attempt < startAttempts
}

// ShutdownError returns the error of stopping the network, if it counts. A faulty node can crash while it stops, which
// must not turn Failed into an error of the run.
func ShutdownError(status *v1alpha1.PosTestStatus, err error) error {
	if status.Verdict == v1alpha1.VerdictFailed {
		return nil
	}
	return err
}

// IsNetworkReady reports whether the user's command may begin. The observation is nil after an interruption.
func IsNetworkReady(o *nettest.Observation) bool {
	return o != nil && meta.IsStatusConditionTrue(o.Network.Status.Conditions, v1alpha1.ConditionReady)
}

// HasCrash reports whether any node has crashed.
func HasCrash(processes map[string]nettest.Process) bool {
	for _, p := range processes {
		if p.Crashes > 0 {
			return true
		}
	}
	return false
}

// Overlap is the state of a passed round, whose final check continues until the next round begins.
type Overlap int

// The states of an overlap.
const (
	Continues Overlap = iota // the next round waits for its load
	Ends                     // the next round has begun
	Overrules                // the check has failed after all, and its status is the result
)

// CompareRounds returns the state of the overlap, after both rounds were updated with an observation.
func CompareRounds(previous, next *v1alpha1.PosTestStatus) Overlap {
	switch {
	case previous.Verdict != "":
		return Overrules
	case len(next.Steps) == 0:
		return Continues
	}
	return Ends
}
