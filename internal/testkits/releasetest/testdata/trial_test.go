// writers/trial.sh adds this file and move_test.go to the tests of a release's package controllers/test/apiserver.
package apiserver

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/reset"
)

func TestWriteTrial(t *testing.T) {
	r, hosts := startHostedNetwork(t)

	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	r.awaitCondition("alpha", v1alpha1.ConditionReady, "True Hibernated")
	for name := range hosts {
		r.delete(&corev1.PersistentVolumeClaim{ObjectMeta: r.objectMeta("data-alpha-" + name + "-0")})
	}
	r.edit("alpha", func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	r.awaitCondition("alpha", v1alpha1.ConditionChainLost, "True ChainLost")
	r.await("alpha", "all nodes run", func(n *v1alpha1.PosNetwork) bool { return n.Status.OnlineStake == n.Status.TotalStake })

	// The field manager makes this the request of a command. The command itself would withdraw it at the stall.
	r.kubelet.InjectFaults(faults{MissingImage: "mistyped"})
	n := r.get("alpha")
	patch := client.MergeFrom(n.DeepCopy())
	n.Spec.Reset = &v1alpha1.Reset{NetworkID: n.Status.NetworkID}
	n.Spec.Image = "mistyped"
	if err := r.client.Patch(t.Context(), n, patch, client.FieldOwner("posnet")); err != nil {
		t.Fatal(err)
	}

	r.await("alpha", "the trial fails, and only the status marks the request", func(n *v1alpha1.PosNetwork) bool {
		return hasCondition(n, v1alpha1.ConditionStalled, "True ImageUnavailable") && !reset.ReadOwners(n.ManagedFields).HasCommand
	})
	r.stop()
	r.saveObjects()
}
