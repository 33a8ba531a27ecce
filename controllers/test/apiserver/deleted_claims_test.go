package apiserver

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
)

func TestDeletedClaimKeepsItsPod(t *testing.T) {
	t.Parallel()

	for _, policy := range []string{"Retain", "Delete"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			r := newTestEnv(t)
			r.apply("alpha", singleValidator+activeBuilder+"  storage: {whenDeleted: "+policy+"}\n")
			r.await("alpha", "there are blocks", func(n *v1alpha1.PosNetwork) bool { return isReady(n) && n.Status.Height > 1 })
			before := r.pods("alpha")

			r.delete(&corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta(resources.ClaimName("alpha", "alice"))})
			r.awaitTimeout("alpha", "the claim is reported", func(n *v1alpha1.PosNetwork) bool {
				r.reconcile("alpha")
				return hasCondition(n, v1alpha1.ConditionStalled, "True VolumeDeleted: volume claim data-alpha-alice-0 is deleted")
			})
			r.awaitBudget("alpha", 1)
			r.assertNotEvictable("alpha-alice-0")

			r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
			r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True RolloutBlocked: alice is not stopped for the hibernation")
			r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate, s.Builder.When = false, "false" })
			r.awaitCondition("alpha", v1alpha1.ConditionStalled, "True RolloutBlocked: alice is not restarted, because it would lose its volume")
			r.assertPodsUnchanged("alpha", before)

			// The new chain is idle, so that it stays below the old one.
			r.kubelet.InjectFaults(faults{NotStarted: map[string]bool{"alpha-alice-0": true}})
			r.delete(before["alice"])
			r.awaitCondition("alpha", v1alpha1.ConditionProgressing, "True Reconciling: starting: alice")
			r.kubelet.InjectFaults(faults{})
			r.awaitHold("alpha", "alice")
			r.awaitLoss("alpha")

			n := r.get("alpha")
			loss := meta.FindStatusCondition(n.Status.Conditions, v1alpha1.ConditionChainLost).LastTransitionTime
			patch := client.MergeFrom(n.DeepCopy())
			metav1.SetMetaDataAnnotation(&n.ObjectMeta, v1alpha1.AnnotationAcknowledgedLoss, lifecycle.LossID(loss.Time))
			if err := r.client.Patch(t.Context(), n, patch); err != nil {
				t.Fatal(err)
			}
			r.awaitEvent("alpha", "Warning BlocksLost: the height has fallen from")
		})
	}
}
