package memory

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestFailedWritesDuringATest(t *testing.T) {
	for refusedKind, wantsAdvance := range map[string]bool{"Service": true, v1alpha1.TestKind: false} {
		t.Run(refusedKind, func(t *testing.T) {
			c := newRunningCluster(t, v1alpha1.RetainVolumes)
			c.startStep(v1alpha1.TestStep{})
			c.reconcile()

			c.remove("alpha-api", &corev1.Service{})
			c.connection.Decide = func(r memcluster.Request) memcluster.Outcome {
				if r.IsWrite() && r.Kind == refusedKind {
					return memcluster.Refused
				}
				return memcluster.Served
			}
			c.advance(10 * time.Second) // for a while, a test waits for the blocks that these polls lack
			c.poll(1)

			if _, err := c.reconciler.Reconcile(t.Context(), ctrl.Request{NamespacedName: alpha}); !apierrors.IsServiceUnavailable(err) {
				t.Errorf("the refusal does not reach the retry: %v", err)
			}
			observedAt := get(c, "test", &v1alpha1.PosTest{}).Status.Network.Time
			if hasAdvanced := observedAt.Time.Equal(c.clock.Now()); hasAdvanced != wantsAdvance {
				t.Errorf("the test has advanced: %t, want %t", hasAdvanced, wantsAdvance)
			}
		})
	}
}

func TestOnlyTheSameChainWaitsForEvidenceBeforeATest(t *testing.T) {
	for _, isReset := range []bool{false, true} {
		c := newRunningCluster(t, v1alpha1.RetainVolumes)
		c.editStatus = func(_ string, s *message.Status) { s.Faults = &message.FaultStatus{Equivocate: &message.FaultEffect{}} }
		c.reconcileAfter(time.Second)
		c.editStatus = nil
		c.reconcileAfter(time.Second)

		if isReset {
			c.requestReset()
			c.wantNewChain(c.chainObjects())
		}
		c.createTest(v1alpha1.TestStep{})
		c.reconcileAfter(time.Second)

		status := get(c, "test", &v1alpha1.PosTest{}).Status
		if hasBegun := len(status.Steps) > 0; hasBegun != isReset {
			t.Errorf("reset %t: the test has begun: %t; %+v", isReset, hasBegun, status.Conditions)
		}
	}
}
