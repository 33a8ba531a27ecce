// Package shrink reduces a failed network test to a smaller one that fails in the same way. It also finds the
// cause of the failure: the reductions with which the test passes.
package shrink

import (
	"context"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/simnet"
)

// Shrink takes a simulation that has failed. It returns a test that fails in the same way with the same seed, and
// that no single reduction leaves failing. With an error, such as that of ctx, it returns the smallest one so far.
// onAttempt receives that one before each simulation.
func Shrink(ctx context.Context, o simnet.Options, onAttempt func(*v1alpha1.PosTest)) (*v1alpha1.PosTest, error) {
	best := o.Test
	want := failureOf(&best.Status)
	candidates := reductions(best, &o.Network.Spec)

	// After a success, the search continues at the same position: the reductions before it have just been rejected.
	for next, rejected := 0, 0; rejected < len(candidates); {
		onAttempt(best)
		next %= len(candidates)
		o.Test = &v1alpha1.PosTest{ObjectMeta: best.ObjectMeta, Spec: *candidates[next]}
		if err := simulate(ctx, o); err != nil {
			return best, err
		}

		if o.Test.Status.Verdict != v1alpha1.VerdictFailed || failureOf(&o.Test.Status) != want {
			next++
			rejected++
			continue
		}

		best = o.Test
		candidates = reductions(best, &o.Network.Spec)
		rejected = 0
	}
	return best, nil
}

// simulate runs a changed test. If the change has made it invalid, its status stays empty.
// It removes the measures, which would make the test invalid without the load or the validators that they read.
func simulate(ctx context.Context, o simnet.Options) error {
	o.Test.Spec.Measures = nil
	if plan.CheckTest(o.Test, o.Network) == nil {
		return simnet.Run(ctx, o)
	}
	return ctx.Err()
}
