//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	posnet "github.com/posnet/posnet/node/types"
)

// testPod deletes a pod while the chain continues. The new pod has the same key and chain, catches
// up, and votes.
func testPod(t *testing.T, w *suite) {
	n := w.quickstart(t)
	was := n.pod(t, "dave")
	key := n.publicKey(t, "dave")
	n.deletePod(t, "dave")
	reached := n.awaitBlocks(t, "alice", 2)
	n.awaitNewPod(t, "dave", was.UID)

	if now := n.publicKey(t, "dave"); now != key {
		t.Errorf("dave has the key %s after the restart, want %s", now.Short(), key.Short())
	}
	n.await(t, "dave has caught up", func(now *v1alpha1.PosNetwork) bool {
		for _, v := range now.Status.ValidatorStatuses {
			if v.Name == "dave" {
				return v.Online && v.Height >= int64(reached)
			}
		}
		return false
	})
	n.awaitVote(t, key, reached)
	n.checkSameBlocks(t)
}

func (n *network) deletePod(t *testing.T, validator string) {
	t.Helper()
	key := n.podKey(validator)
	must(t, n.kube.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}))
}

// awaitNewPod waits for the pod that replaces another one.
func (n *network) awaitNewPod(t *testing.T, validator string, old types.UID) *corev1.Pod {
	t.Helper()
	return n.awaitPod(t, validator, "a new pod is ready", func(pod *corev1.Pod) bool { return isPodReady(pod) && pod.UID != old })
}

// isReadyWithImage returns a function that reports whether a pod is ready and runs an image.
func isReadyWithImage(image string) func(*corev1.Pod) bool {
	return func(pod *corev1.Pod) bool { return isPodReady(pod) && pod.Spec.Containers[0].Image == image }
}

// publicKey returns the signing key of a validator's node.
func (n *network) publicKey(t *testing.T, validator string) posnet.PublicKey {
	t.Helper()
	c := n.dial(t, validator)
	defer c.Close()
	status, err := c.Status(withTimeout(t, testTimeout))
	must(t, err)
	return status.Key
}

// awaitVote waits for a block above a height with a validator's signature. Not every block has all
// signatures, because a quorum is enough for a certificate.
func (n *network) awaitVote(t *testing.T, key posnet.PublicKey, above uint64) {
	t.Helper()
	c := n.dial(t, "alice")
	for limit := withTimeout(t, testTimeout); limit.Err() == nil; {
		height := n.awaitBlocks(t, "alice", 1)
		b, err := c.Block(withTimeout(t, testTimeout), int64(height), client.BlockArgs{Certified: true})
		must(t, err)
		for _, s := range b.Certificate.Signatures {
			if s.Validator == key && height > above {
				return
			}
		}
	}
	t.Errorf("%s has signed no block within %s", key.Short(), testTimeout)
}
