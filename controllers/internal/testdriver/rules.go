package testdriver

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/reset"
	"github.com/posnet/posnet/internal/manifest/containers"
	"github.com/posnet/posnet/internal/nettest"
	"github.com/posnet/posnet/node/types"
)

// These pure functions limit what a test may stop or delete, and when its verdict is valid.

// findRevocation returns why the orders of a running test must no longer be followed; empty: they must.
func findRevocation(t *v1alpha1.PosTest, orders nettest.Orders, n *v1alpha1.PosNetwork) string {
	isDestructive := len(orders.Wipe) > 0
	for _, f := range orders.Faults {
		isDestructive = isDestructive || f.Equivocate
	}

	switch {
	case n == nil || !hasBegun(t):
	case t.Status.Network == nil || t.Status.Network.UID != n.UID:
		return fmt.Sprintf("network %s was deleted during the test", n.Name)
	case reset.IsUnderWay(n):
		return fmt.Sprintf("a reset of network %s was requested during the test", n.Name)
	case n.Spec.Paused:
		return fmt.Sprintf("network %s was paused during the test", n.Name)
	case isDestructive && !n.Spec.Disruption.AllowDestructiveTests:
		return fmt.Sprintf("spec.disruption.allowDestructiveTests of network %s was turned off during the test", n.Name)
	}
	return ""
}

// findUnsafeWipe returns why the test must end before one of its remaining wipes; empty: it may continue.
//
// A wipe takes a missing pod as proof that the process has ended. On a lost host, the pod disappears without that: a user
// deletes it by force, or Kubernetes does after the deletion of the Node.
func (n *Network) findUnsafeWipe() string {
	if !hasBegun(n.Test.PosTest) {
		return ""
	}

	names := slices.Clone(n.Test.orders.Wipe)
	steps := n.Test.Spec.Steps
	for _, later := range steps[min(len(n.Test.Status.Steps), len(steps)):] {
		names = append(names, later.Wipe...)
	}

	for _, name := range names {
		pod := n.Pods[name]
		if pod != nil && (conditions.IsNodeLost(pod) || converge.IsDeletionOverdue(pod.DeletionTimestamp, n.Now)) {
			return fmt.Sprintf("the data of %s was not deleted: host %s does not respond, and %[1]s may still run and vote there",
				name, pod.Spec.NodeName)
		}
	}
	return ""
}

// podsToKill returns the pods of stopped validators, except for those that already end within killGracePeriod.
func (n *Network) podsToKill() []*corev1.Pod {
	stopped := n.FaultStops
	if n.Test != nil {
		stopped = slices.Concat(stopped, n.Test.orders.Stop)
	}

	var pods []*corev1.Pod
	for _, name := range stopped {
		if pod := n.Pods[name]; pod != nil && !isKilled(pod) {
			pods = append(pods, pod)
		}
	}
	return pods
}

func isKilled(pod *corev1.Pod) bool {
	return pod.DeletionGracePeriodSeconds != nil && *pod.DeletionGracePeriodSeconds <= killGracePeriod
}

// isScaledDown reports whether a validator has no pod, and its StatefulSet will not create one.
func (n *Network) isScaledDown(validator string) bool {
	set := n.StatefulSets[validator]
	return set != nil && ptr.Deref(set.Spec.Replicas, 1) == 0 && set.Status.ObservedGeneration == set.Generation &&
		n.Pods[validator] == nil
}

// ownsLoad reports whether an object belongs to this test, and not to an earlier one with the same name. The
// objects of an older operator have no UID.
func (t *Test) ownsLoad(o metav1.Object) bool {
	if t == nil || o.GetLabels()[v1alpha1.LabelTest] != t.Name {
		return false
	}

	uid := o.GetLabels()[v1alpha1.LabelTestUID]
	return uid == string(t.UID) || uid == "" && hasBegun(t.PosTest)
}

// findLoadFailure returns why the load generator has ended for good; empty: it has not. After the first step
// has begun, no other one can replace it, because its transfers are in its memory.
func (t *Test) findLoadFailure() string {
	if t.loadPod == nil || isDisrupted(t.loadPod) {
		if t.orders.Load && hasBegun(t.PosTest) {
			return "the pod of the load generator was evicted or deleted: run the test again"
		}
		return ""
	}

	switch exit := containers.Status(t.loadPod, containers.Load).State.Terminated; {
	case exit == nil:
		return ""
	case strings.Contains(exit.Message, "unknown flag: --data-bytes"):
		return "the load generator is too old for load.dataBytes: set load.image to an image of posnet 0.11.0 or later"
	default:
		return "the load generator exited: " + statustext.DescribeExit(exit)
	}
}

// restoredVerdict returns the verdict of a restored test, and a clause that explains it. The verdict of the record is
// valid only for the same chain. id is the result of testedChain.
func restoredVerdict(record *runRecord, id types.Hash) (verdict v1alpha1.Verdict, outcome string) {
	if record.Verdict != v1alpha1.VerdictPassed && record.Verdict != v1alpha1.VerdictFailed {
		return v1alpha1.VerdictError, "did not run to its end"
	}

	outcome = "had the verdict " + string(record.Verdict)
	if id.IsZero() || id != record.Network {
		return v1alpha1.VerdictError, outcome + " on a chain that is not in this namespace"
	}
	return record.Verdict, outcome
}
