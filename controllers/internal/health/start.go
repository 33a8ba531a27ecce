package health

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/containers"
)

// StartFacts are what is known of the start of one node. Each object is nil if it does not exist.
type StartFacts struct {
	StatefulSet *appsv1.StatefulSet
	Pod         *corev1.Pod
	Claim       *corev1.PersistentVolumeClaim

	IsEnding   bool             // a restart or a move has ended the pod, which the cache may not show yet
	MissingFor time.Duration    // since the operator has noticed that there is no pod
	Failure    conditions.Issue // of the pod, if HasFailure
	HasFailure bool             // the pod has an issue that is unlikely to end without intervention

	IsNetworkStarting bool // there was no quorum since it was created or resumed
	IsOnTrial         bool // a rollout has released the node, or it is new
	IsStopped         bool // by a test or a fault
}

// Start tells a pod that a change has caused from one that follows a crash, an eviction or a deletion.
func (f StartFacts) Start(now time.Time) conditions.Start {
	getsFirstPod := f.StatefulSet == nil || ptr.Deref(f.StatefulSet.Spec.Replicas, 1) == 0
	getsNewVolume := f.Claim == nil || f.Claim.DeletionTimestamp != nil || f.Claim.Status.Phase == corev1.ClaimPending

	return conditions.Start{
		IsOrdered: f.IsNetworkStarting || f.IsEnding || getsFirstPod || f.getsNewTemplate() || getsNewVolume,
		IsStopped: f.IsStopped,
		HasFailed: f.hasIssue() || f.hasCrashed(),
		Duration:  f.duration(now),
	}
}

// getsNewTemplate reports whether a released node has yet to be ready with its template. The trial alone lasts longer,
// for example for minReadySeconds, and a pod that ends meanwhile is an outage.
func (f StartFacts) getsNewTemplate() bool {
	set := f.StatefulSet
	if set == nil || !f.IsOnTrial {
		return false
	}

	return set.Status.ObservedGeneration < set.Generation || set.Status.CurrentRevision != set.Status.UpdateRevision
}

// hasIssue ignores the failure of a pod that an edit replaces, unless its host keeps it from ending.
func (f StartFacts) hasIssue() bool {
	cannotEnd := f.Failure.Reason == conditions.ReasonNodeLost || f.Failure.Reason == conditions.ReasonPodStuck

	return f.HasFailure && (cannotEnd || !f.IsEnding)
}

// duration leaves out the wait for a host once it has ended, because that wait has its own limit.
func (f StartFacts) duration(now time.Time) time.Duration {
	switch p := f.Pod; {
	case p == nil:
		return f.MissingFor
	case p.DeletionTimestamp != nil:
		return now.Sub(p.DeletionTimestamp.Time)
	case f.IsEnding:
		return 0
	case conditions.IsPodTrue(p, corev1.PodScheduled):
		return now.Sub(conditions.PodCondition(p, corev1.PodScheduled).LastTransitionTime.Time)
	default:
		return now.Sub(p.CreationTimestamp.Time)
	}
}

// hasCrashed reports whether the node of a pod has ever ended by itself. The past of a pod that is about to end says
// nothing about the next one. A sidecar counts only once its failure is an issue of the pod.
func (f StartFacts) hasCrashed() bool {
	if f.Pod == nil || f.Pod.DeletionTimestamp != nil || f.IsEnding {
		return false
	}

	node := containers.Status(f.Pod, containers.Node)
	return node.RestartCount > 0 || node.State.Terminated != nil
}
