package controllers

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/topology"
)

// prune deletes objects that are no longer desired.
func (r *Reconciler) prune(ctx context.Context, s *observedState, d *desiredState) {
	for _, o := range s.cluster.except(d.objects.All()) {
		if s.isObsolete(d, o) {
			s.recordError(r.applier.Delete(ctx, o))
		}
	}
}

// isObsolete reports whether an object that is not desired can be deleted. The objects of a
// validator are needed until it has left the chain. Then the retention policy applies to its keys
// and its volume.
func (s *observedState) isObsolete(d *desiredState, o client.Object) bool {
	validator := o.GetLabels()[resources.LabelValidator]
	hasLeft := validator != "" && s.hasLeft(d, validator)
	switch o := o.(type) {
	case *corev1.Secret, *corev1.PersistentVolumeClaim:
		return hasLeft && s.network.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes
	case *appsv1.StatefulSet:
		return hasLeft && metav1.IsControlledBy(o, s.network)
	case *corev1.ConfigMap:
		return !s.isMounted(validator, o.Name) && metav1.IsControlledBy(o, s.network)
	}
	return metav1.IsControlledBy(o, s.network)
}

// hasLeft reports whether a name is neither in the spec nor on the chain, and the control loop needs no node of it.
func (s *observedState) hasLeft(d *desiredState, name string) bool {
	chain := s.chain()

	return chain != nil && !chain.HasName(name) && !slices.Contains(topology.ValidatorNames(&s.network.Spec), name) &&
		!slices.ContainsFunc(d.topology.Nodes, func(n topology.Node) bool { return n.Name == name })
}

// isMounted reports whether a ConfigMap is mounted by a validator's pod, or will be if the pod is
// created again: during a rollout, that can be with the previous revision.
func (s *observedState) isMounted(validator, configMap string) bool {
	set, pod := s.cluster.StatefulSets[validator], s.cluster.Pods[validator]
	if pod != nil && hasConfigMapVolume(&pod.Spec, configMap) {
		return true
	}
	return set != nil && (hasConfigMapVolume(&set.Spec.Template.Spec, configMap) ||
		set.Status.ObservedGeneration < set.Generation || set.Status.CurrentRevision != set.Status.UpdateRevision)
}

func hasConfigMapVolume(pod *corev1.PodSpec, configMap string) bool {
	return slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.ConfigMap != nil && v.ConfigMap.Name == configMap })
}
