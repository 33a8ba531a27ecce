//go:build e2e

package e2e

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// testQuorum deletes the pods of two validators, which cannot be scheduled again. The status
// reports the halted chain and the reason, and clients can still read it.
// When the pods run again, the chain continues.
func testQuorum(t *testing.T, w *suite) {
	n := w.quickstart(t)
	w.cordon(t, true)
	t.Cleanup(func() { w.cordon(t, false) })
	before := n.podIncarnations(t)
	was := n.pod(t, "carol")
	n.deletePod(t, "carol")
	n.deletePod(t, "dave")
	n.awaitCondition(t, v1alpha1.ConditionQuorumLost, metav1.ConditionTrue)
	now := n.await(t, "both validators are offline", func(now *v1alpha1.PosNetwork) bool { return now.Status.OnlineStake == 57 })
	if now.Status.Phase != v1alpha1.PhaseHalted || now.Status.FaultMargin != 0 || now.Status.ReadyValidators != 2 ||
		!meta.IsStatusConditionFalse(now.Status.Conditions, v1alpha1.ConditionReady) {
		t.Errorf("without a quorum the status is %+v", now.Status)
	}
	for _, v := range now.Status.ValidatorStatuses {
		if offline := v.Name == "carol" || v.Name == "dave"; v.Online == offline {
			t.Errorf("validator %s is %+v", v.Name, v)
		}
	}
	height := now.Status.Height
	for _, validator := range []string{"alice", "bob"} {
		c := n.dial(t, validator)
		status, err := c.Status(withTimeout(t, testTimeout))
		must(t, err)
		if int64(status.Height) > height+1 {
			t.Errorf("%s has height %d, without a quorum since %d", validator, status.Height, height)
		}
	}

	n.await(t, "it waits for the scheduler", func(now *v1alpha1.PosNetwork) bool {
		c := meta.FindStatusCondition(now.Status.Conditions, v1alpha1.ConditionProgressing)
		return c != nil && c.Status == metav1.ConditionTrue && c.Reason == conditions.ReasonUnschedulable
	})
	n.awaitServiceLeadsHere(t, n.key.Name)

	w.cordon(t, false)
	n.awaitNewPod(t, "carol", was.UID)
	n.awaitCondition(t, v1alpha1.ConditionQuorumLost, metav1.ConditionFalse)
	n.awaitHeight(t, height+2)
	n.awaitRunning(t)
	for _, validator := range []string{"alice", "bob"} {
		if pod := n.podKey(validator).Name; n.podIncarnations(t)[pod] != before[pod] {
			t.Errorf("%s has restarted", pod)
		}
	}
	for _, reason := range []string{"QuorumLost", "QuorumRestored"} {
		n.awaitEvent(t, reason)
	}
}

// cordon makes all nodes of the cluster unschedulable, or schedulable again.
func (w *suite) cordon(t *testing.T, unschedulable bool) {
	t.Helper()
	var nodes corev1.NodeList
	must(t, w.kube.List(context.WithoutCancel(t.Context()), &nodes))
	for _, node := range nodes.Items {
		before := client.MergeFrom(node.DeepCopy())
		node.Spec.Unschedulable = unschedulable
		must(t, w.kube.Patch(context.WithoutCancel(t.Context()), &node, before))
	}
}
