//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/rpc/message"
)

// testHibernate suspends a network: all pods stop, and volumes and keys are retained. Then the
// chain continues.
func testHibernate(t *testing.T, w *suite) {
	n := w.quickstart(t)
	before := n.checkSameBlocks(t)
	n.awaitHeight(t, int64(len(before)))
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	now := n.await(t, "it hibernates", func(now *v1alpha1.PosNetwork) bool { return now.Status.Phase == v1alpha1.PhaseHibernated })
	for _, validator := range n.validators(t) {
		n.awaitPod(t, validator, "it is deleted", isPodGone)
		n.checkExists(t, &corev1.PersistentVolumeClaim{}, resources.ClaimName(n.key.Name, validator))
		n.checkExists(t, &corev1.Secret{}, resources.KeysName(n.key.Name, validator))
	}
	if now.Status.Height < int64(len(before)) {
		t.Errorf("the status of the suspended network has height %d, the chain had %d", now.Status.Height, len(before))
	}
	n.edit(t, func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	n.awaitHeight(t, int64(len(before))+1)
	n.awaitRunning(t)
	n.checkChainContinues(t, before)
}

// checkChainContinues checks that the chain starts with these blocks and has more.
func (n *network) checkChainContinues(t *testing.T, before []message.Block) {
	t.Helper()
	n.awaitBlocks(t, n.validators(t)[0], 1) // the status has the height of the fastest node
	now := n.checkSameBlocks(t)
	if len(now) <= len(before) {
		t.Fatalf("the chain has %d blocks, had %d", len(now), len(before))
	}
	for i := range before {
		if now[i].Hash != before[i].Hash {
			t.Fatalf("block %d is %s, was %s", i+1, now[i].Hash.Short(), before[i].Hash.Short())
		}
	}
}

// checkExists checks that an object in the namespace of the network exists.
func (n *network) checkExists(t *testing.T, into client.Object, name string) {
	t.Helper()
	if err := n.kube.Get(t.Context(), client.ObjectKey{Namespace: n.key.Namespace, Name: name}, into); err != nil {
		t.Errorf("%T: %v", into, err)
	}
}
