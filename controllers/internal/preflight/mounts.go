package preflight

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/conditions"
)

// CheckMounts returns a conditions.Issue if a pod that is not of the network uses a claim or the keys of the old chain.
//
// Such a claim could not be deleted. Such a Secret would stay in the cache of its kubelet, which would give the old keys
// to the new node of that name.
func CheckMounts(pod *corev1.Pod, old, next Chain) error {
	isOnHost := pod.Spec.NodeName != "" && pod.DeletionTimestamp.IsZero()
	if !isOnHost {
		return nil
	}

	for _, o := range old.Objects {
		switch o.(type) {
		case *corev1.PersistentVolumeClaim:
			if mountsClaim(pod, o.GetName()) { // even after its end
				return Obstacle(conditions.ReasonResetBlocked, "pod %s mounts the volume claim %s: delete that pod", pod.Name, o.GetName())
			}
		case *corev1.Secret:
			if !hasEnded(pod) && slices.Contains(secretsOf(pod), o.GetName()) && next.hasKeys(o.GetName()) {
				const format = "pod %s uses the Secret %s, so its host would give the old keys to the new node: delete that pod"
				return Obstacle(conditions.ReasonResetBlocked, format, pod.Name, o.GetName())
			}
		}
	}

	return nil
}

// hasKeys reports whether a node of the chain mounts a Secret.
func (c Chain) hasKeys(secret string) bool {
	return slices.ContainsFunc(c.Objects, func(o resources.Object) bool {
		_, isSecret := o.(*corev1.Secret)
		return isSecret && o.GetName() == secret && o.GetLabels()[v1alpha1.LabelValidator] != ""
	})
}

func mountsClaim(pod *corev1.Pod, claim string) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.PersistentVolumeClaim != nil && v.PersistentVolumeClaim.ClaimName == claim
	})
}

// secretsOf returns the Secrets that a pod has as files or as variables. The kubelet caches both.
func secretsOf(pod *corev1.Pod) (names []string) {
	for _, v := range pod.Spec.Volumes {
		if v.Secret != nil {
			names = append(names, v.Secret.SecretName)
		}
		if v.Projected == nil {
			continue
		}
		for _, source := range v.Projected.Sources {
			if source.Secret != nil {
				names = append(names, source.Secret.Name)
			}
		}
	}

	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		for _, source := range c.EnvFrom {
			if source.SecretRef != nil {
				names = append(names, source.SecretRef.Name)
			}
		}
		for _, variable := range c.Env {
			if variable.ValueFrom != nil && variable.ValueFrom.SecretKeyRef != nil {
				names = append(names, variable.ValueFrom.SecretKeyRef.Name)
			}
		}
	}

	return names
}
