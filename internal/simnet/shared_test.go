package simnet

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/nettest"
)

// The test can reach a verdict right after the change, also for a consequence such as an invalid proposal.
func TestChangeInPlaceReplacesTheVerdict(t *testing.T) {
	for _, verdict := range []v1alpha1.Verdict{v1alpha1.VerdictPassed, v1alpha1.VerdictFailed} {
		objects, err := manifest.LoadObjects([]string{"../../config/samples/tests/no-quorum.yaml"})
		if err != nil {
			t.Fatal(err)
		}

		o := Options{Network: objects.Networks[0], Test: objects.Tests[0], Seed: 1}
		test, _ := nettest.New(o.Test)
		n, err := newNetwork(o)
		if err != nil {
			t.Fatal(err)
		}

		err = n.run(t.Context(), o, func(status *v1alpha1.PosTestStatus, seen nettest.Observation) nettest.Orders {
			orders := test.Update(status, seen)
			if node := n.Backend(1); node != nil && node.PoolSize().Records >= 5 {
				pooled, _, _ := node.Pool(t.Context(), 5)
				for _, r := range pooled {
					r.Amount++
				}
				status.Verdict = verdict
			}
			return orders
		})

		finished := meta.FindStatusCondition(o.Test.Status.Conditions, v1alpha1.ConditionFinished)
		if err != nil || o.Test.Status.Verdict != v1alpha1.VerdictError || !strings.Contains(finished.Message, "in place") {
			t.Errorf("instead of %s: got %s, %q and the error %v", verdict, o.Test.Status.Verdict, finished.Message, err)
		}
	}
}
