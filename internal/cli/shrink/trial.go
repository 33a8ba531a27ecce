package shrink

import (
	"context"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/simnet"
)

// Costs estimate the processor time of a simulation from what happens in it. Unlike a clock, they end the experiments
// of each replay at the same point. These are for one node, measured on a slow host.
const (
	secondCost   = 800 * time.Microsecond // of virtual time
	blockCost    = 500 * time.Microsecond
	transferCost = 50 * time.Microsecond
)

// trial is the result of one simulation.
type trial struct {
	isValid bool // otherwise the test has not run
	passes  bool
	cost    time.Duration // above maxTrialCost, the test has not run to its end
	status  *v1alpha1.PosTestStatus
}

// runTrial simulates a test until the step of a check has passed: later steps can need what a change has removed, or
// have a failure of their own. For a check without a step, the whole test must pass.
func runTrial(ctx context.Context, o simnet.Options, check *v1alpha1.TestCheck) (trial, error) {
	running, stop := context.WithCancel(ctx)
	defer stop()

	var t trial
	o.OnUpdate = func(s *v1alpha1.PosTestStatus) {
		t = trial{
			isValid: true,
			passes:  s.Verdict == v1alpha1.VerdictPassed || hasPassed(s, check),
			cost:    costOf(s),
			status:  s,
		}
		if t.passes || t.cost > maxTrialCost {
			stop()
		}
	}

	if err := simulate(running, o); running.Err() == nil {
		return t, err
	}
	return t, ctx.Err()
}

// hasPassed reports whether the step of a check has passed. The check of an edit can stay open after its step.
func hasPassed(s *v1alpha1.PosTestStatus, check *v1alpha1.TestCheck) bool {
	isOpen := slices.ContainsFunc(s.Checks, func(c v1alpha1.TestCheck) bool {
		return c.Step == check.Step && c.Name == check.Name && c.Result != v1alpha1.CheckHeld
	})

	return !isOpen && slices.ContainsFunc(s.Steps, func(step v1alpha1.TestStepStatus) bool {
		return step.Name == check.Step && step.Verdict == v1alpha1.VerdictPassed
	})
}

func costOf(s *v1alpha1.PosTestStatus) time.Duration {
	if s.Network == nil {
		return 0
	}

	seconds := s.Network.Time.Sub(s.StartTime.Time).Seconds()
	cost := time.Duration(seconds)*secondCost + time.Duration(s.Network.Height)*blockCost
	for i := range s.Steps {
		if load := s.Steps[i].Load; load != nil {
			cost += time.Duration(load.Sent) * transferCost
		}
	}

	return cost * time.Duration(len(s.Nodes))
}

// clone returns options that a change can edit, with a test that has not run.
func clone(o simnet.Options) simnet.Options {
	o.Test = &v1alpha1.PosTest{ObjectMeta: o.Test.ObjectMeta, Spec: *o.Test.Spec.DeepCopy()}
	if o.Timing != nil {
		o.Timing = ptr.To(*o.Timing)
	}
	return o
}
