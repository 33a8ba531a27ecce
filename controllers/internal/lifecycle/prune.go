package lifecycle

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// Obsolete returns the objects that are not desired, and can be deleted. The objects of a validator are needed until it
// has left the chain. Then the retention policy applies to its keys and its volume.
//
// nodes are those that the control loop needs. chain is nil until a node has reported it.
func (c Cluster) Obsolete(desired []resources.Object, nodes []topology.Node, chain *stakeplan.Chain) []resources.Object {
	isObsolete := func(o resources.Object) bool {
		validator := o.GetLabels()[v1alpha1.LabelValidator]
		hasLeft := validator != "" && c.hasLeft(validator, nodes, chain)

		switch o.(type) {
		case *corev1.Secret, *corev1.PersistentVolumeClaim:
			return hasLeft && c.Network.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes
		case *appsv1.StatefulSet:
			return hasLeft && metav1.IsControlledBy(o, c.Network)
		case *corev1.ConfigMap:
			return !c.isMounted(validator, o.GetName()) && metav1.IsControlledBy(o, c.Network)
		}
		return metav1.IsControlledBy(o, c.Network)
	}

	return slices.DeleteFunc(c.Except(desired), func(o resources.Object) bool { return !isObsolete(o) })
}

// ObsoleteBudgets is like Obsolete while only the disruption budgets may change.
func (c Cluster) ObsoleteBudgets(desired []resources.Object) []resources.Object {
	return slices.DeleteFunc(c.Except(desired), func(o resources.Object) bool {
		_, isBudget := o.(*policyv1.PodDisruptionBudget)
		return !isBudget || !metav1.IsControlledBy(o, c.Network)
	})
}

func (c Cluster) hasLeft(name string, nodes []topology.Node, chain *stakeplan.Chain) bool {
	mayBeOnChain := chain == nil || chain.HasName(name)
	isInSpec := slices.Contains(topology.ValidatorNames(&c.Network.Spec), name)
	hasNode := slices.ContainsFunc(nodes, func(n topology.Node) bool { return n.Name == name })

	return !mayBeOnChain && !isInSpec && !hasNode
}

// isMounted reports whether a ConfigMap is mounted by a validator's pod, or will be if the pod is created again: during
// a rollout, that can be with the previous revision.
func (c Cluster) isMounted(validator, configMap string) bool {
	set, pod := c.StatefulSets[validator], c.Pods[validator]
	if pod != nil && hasConfigMapVolume(&pod.Spec, configMap) {
		return true
	}
	if set == nil {
		return false
	}

	isRollingOut := set.Status.ObservedGeneration < set.Generation || set.Status.CurrentRevision != set.Status.UpdateRevision
	return isRollingOut || hasConfigMapVolume(&set.Spec.Template.Spec, configMap)
}

func hasConfigMapVolume(pod *corev1.PodSpec, configMap string) bool {
	return slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.ConfigMap != nil && v.ConfigMap.Name == configMap })
}
