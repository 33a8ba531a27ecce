package health

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/nodemonitor"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// Polled returns the state of a node at a poll. It is that of a node without a response if the poll was for another pod
// or key, or if the pod is nil.
func Polled(poll *nodemonitor.Snapshot, n topology.Node, pod *corev1.Pod) nodemonitor.Node {
	if pod == nil {
		return nodemonitor.Node{}
	}

	for _, polled := range poll.Nodes {
		if polled.Name == n.Name && polled.Key == n.Keys.Sign && polled.Pod == string(pod.UID) {
			return polled
		}
	}
	return nodemonitor.Node{}
}

// IsCaughtUp reports whether the current pod of a validator responds, has caught up, votes, and is not being deleted.
func IsCaughtUp(poll *nodemonitor.Snapshot, n topology.Node, pod *corev1.Pod) bool {
	return Polled(poll, n, pod).IsCaughtUp && pod.DeletionTimestamp.IsZero()
}

// IsServing reports whether a Service forwards clients to a pod, which can be nil.
func IsServing(pod *corev1.Pod) bool {
	return pod != nil && conditions.IsPodTrue(pod, corev1.PodReady) && pod.DeletionTimestamp.IsZero()
}
