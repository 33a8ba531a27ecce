package memory

import (
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/internal/testkits/releasetest"
)

// Only the deadline in the status shows that the request is from a command. Without it, the reset could begin at any later time.
func TestWaitingResetOfReleaseIsWithdrawn(t *testing.T) {
	releasetest.Run(t, "trial", func(t *testing.T, fixture string) {
		c := newReleasedTrial(t, fixture)
		released := c.network().Status
		env := get(c, appEnvOfAlpha, &corev1.ConfigMap{})

		pods := memcluster.All[*corev1.Pod](c.server)
		trial := pods[slices.IndexFunc(pods, func(p *corev1.Pod) bool { return p.Spec.Containers[0].Image == "mistyped" })]

		before := c.chainObjects()
		c.reconcile()
		c.poll(0) // the operator writes no status before its first poll
		c.reconcileOften()
		c.wantResetState(v1alpha1.ResetWaiting)

		c.reconcileAfter(reset.CommandTimeout)
		if request := c.network().Spec.Reset; request != nil {
			t.Fatalf("the request %+v has outlasted its deadline", request)
		}
		c.wantTrialsGone(trial)

		if after := c.chainObjects(); !maps.Equal(before, after) {
			t.Errorf("the chain had the objects %v\nand now has %v", before, after)
		}
		if got := c.wantAppEnv(released.NetworkID); got.UID != env.UID {
			t.Errorf("the environment is in %s, and the release wrote %s", got.Name, env.Name)
		}
	})
}

// A backup lacks the status, so the record in the Secret must suffice.
func TestChainLossOfReleaseIsKept(t *testing.T) {
	releasetest.Run(t, "trial", func(t *testing.T, fixture string) {
		c := newReleasedTrial(t, fixture)
		record := func() string {
			return get(c, resources.AuthorityName(alpha.Name), &corev1.Secret{}).Annotations[v1alpha1.AnnotationChainRecord]
		}
		released := record()

		update(c, alpha.Name, &v1alpha1.PosNetwork{}, func(n *v1alpha1.PosNetwork) {
			meta.RemoveStatusCondition(&n.Status.Conditions, v1alpha1.ConditionChainLost)
		})
		c.reconcile()
		c.poll(0)
		c.reconcile()

		c.wantCondition(v1alpha1.ConditionChainLost, "True ChainLost")
		if got := record(); got != released {
			t.Errorf("the record of the chain is %s, and the release wrote %s", got, released)
		}
	})
}

// newReleasedTrial returns the cluster of a fixture a minute after its reset was requested.
func newReleasedTrial(t *testing.T, fixture string) *memoryCluster {
	c := newReleasedCluster(t, fixture)
	c.clock.SetTime(c.network().Status.Reset.Deadline.Add(time.Minute - reset.CommandTimeout))

	return c
}
