//go:build e2e

package e2e

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/resources"
)

// testEviction: one of four validators can be evicted. A second one cannot while the first is
// offline, because the online stake would be 2/3 or less. A validator with a third of the stake or
// more can never be evicted if the network must not pause.
func testEviction(t *testing.T, w *suite) {
	n := w.quickstart(t)
	was := n.pod(t, "dave")
	n.awaitEvictable(t)

	w.cordon(t, true) // so that dave cannot return before the second eviction
	t.Cleanup(func() { w.cordon(t, false) })
	must(t, n.evict(t, "dave"))
	n.checkRefused(t, "carol", n.evict(t, "carol"))
	w.cordon(t, false)

	n.awaitNewPod(t, "dave", was.UID)
	n.awaitRunning(t)

	heavy := w.create(t, "heavy", specLines("validators: [{name: atlas, stake: 1}]", "disruption: {allowQuorumLoss: false}"))
	heavy.awaitRunning(t)
	heavy.awaitPod(t, "atlas", "it is ready: the budget does not protect others", isPodReady)
	heavy.checkRefused(t, "atlas", heavy.evict(t, "atlas"))
}

// awaitEvictable waits until the disruption budget has counted the ready pods.
func (n *network) awaitEvictable(t *testing.T) {
	t.Helper()
	awaitObject(t, n.suite, &policyv1.PodDisruptionBudgetList{}, client.ObjectKey{Namespace: n.key.Namespace, Name: n.key.Name}, "one pod may be evicted",
		func(b *policyv1.PodDisruptionBudget) bool {
			return b != nil && b.Status.ObservedGeneration == b.Generation && b.Status.DisruptionsAllowed == 1
		})
}

// evict sends the same request as "kubectl drain".
func (n *network) evict(t *testing.T, validator string) error {
	t.Helper()
	return n.clientset.PolicyV1().Evictions(n.key.Namespace).Evict(withTimeout(t, testTimeout), &policyv1.Eviction{
		ObjectMeta: metav1.ObjectMeta{Namespace: n.key.Namespace, Name: resources.PodName(n.key.Name, validator)},
	})
}

func (n *network) checkRefused(t *testing.T, validator string, err error) {
	t.Helper()
	if !apierrors.IsTooManyRequests(err) {
		t.Errorf("the eviction of %s returns %v, want a rejection by its disruption budget", validator, err)
	}
	if pod := n.pod(t, validator); pod.DeletionTimestamp != nil || pod.Status.Phase != corev1.PodRunning {
		t.Errorf("%s is terminating", pod.Name)
	}
}
