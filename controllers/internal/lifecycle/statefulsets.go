package lifecycle

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// LargestFirst returns the validators in the order in which the scheduler should get their pods: the small ones then
// fill the gaps.
func LargestFirst(validators []resources.Validator, nodes []topology.Node) []resources.Validator {
	stakes := map[string]uint64{}
	for _, n := range nodes {
		stakes[n.Name] = n.Stake
	}

	return slices.SortedStableFunc(slices.Values(validators), func(a, b resources.Validator) int {
		return cmp.Compare(stakes[b.Name], stakes[a.Name])
	})
}

// IsStopped reports whether no StatefulSet is meant to have a pod. The spec can differ, until the operator applies it.
func (c Cluster) IsStopped() bool {
	for _, set := range c.StatefulSets {
		if ptr.Deref(set.Spec.Replicas, 1) > 0 {
			return false
		}
	}

	return true
}

// ReplicasWithoutObjects is for a validator whose other objects cannot be written. Its pod may stop, but no new one may
// start. ok is false if the StatefulSet must stay as it is. live can be nil.
func ReplicasWithoutObjects(desired, live *appsv1.StatefulSet) (replicas int32, ok bool) {
	continuesTrial := *desired.Spec.Replicas > 0 && !resources.IsHeld(desired) // scaling would hold the pod
	if live == nil || continuesTrial {
		return 0, false
	}
	return min(*desired.Spec.Replicas, ptr.Deref(live.Spec.Replicas, 1)), true
}

// NeedsScaling reports whether a StatefulSet must be patched, so that it has these replicas and holds its pod.
func NeedsScaling(n *v1alpha1.PosNetwork, live *appsv1.StatefulSet, replicas int32) bool {
	isDone := ptr.Deref(live.Spec.Replicas, 1) == replicas && resources.IsHeld(live)
	isReplaced := len(live.Spec.VolumeClaimTemplates) > 0 // see StatefulSetsToReplace

	return !isDone && !isReplaced && metav1.IsControlledBy(live, n)
}

// IsApplied reports whether a StatefulSet runs the desired template, or is about to. One that is held does not if
// another program has changed its template. All arguments can be nil.
func IsApplied(desired, live *appsv1.StatefulSet, pod *corev1.Pod) bool {
	switch {
	case desired == nil || live == nil || !resources.HasTemplate(live, desired):
		return false
	case !resources.IsHeld(live):
		return true
	case pod != nil && pod.DeletionTimestamp.IsZero():
		return HasNewestRevision(pod, live)
	}

	return live.Status.CurrentRevision == live.Status.UpdateRevision
}

// HasNewestRevision reports whether a pod has the template of its StatefulSet.
func HasNewestRevision(pod *corev1.Pod, set *appsv1.StatefulSet) bool {
	return pod.Labels[appsv1.ControllerRevisionHashLabelKey] == set.Status.UpdateRevision
}

// PodState returns the revision of a pod, with the arguments of IsApplied. It waits only for the first status of a
// StatefulSet that is held, because that replaces no pod.
func PodState(desired, live *appsv1.StatefulSet, pod *corev1.Pod) converge.PodState {
	switch {
	case pod == nil:
		return converge.PodNone
	case desired == nil, live == nil, live.Status.ObservedGeneration < live.Generation && !resources.IsHeld(live):
		return converge.PodUnknown
	case live.Status.ObservedGeneration == 0: // a restored StatefulSet is held, and gets its pod before its first status
		return converge.PodUnknown
	case !resources.HasTemplate(live, desired), !pod.DeletionTimestamp.IsZero(), !HasNewestRevision(pod, live):
		return converge.PodOld
	}
	return converge.PodCurrent
}
