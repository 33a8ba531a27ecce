package conditions

import corev1 "k8s.io/api/core/v1"

// IsNodeLost reports whether the Kubernetes node of a pod does not respond. The cluster then marks the
// pod as not ready, although the last report of the kubelet says that its containers are.
func IsNodeLost(p *corev1.Pod) bool {
	return p.Spec.NodeName != "" && len(p.Spec.ReadinessGates) == 0 && IsPodTrue(p, corev1.ContainersReady) && !IsPodTrue(p, corev1.PodReady)
}

// IsPodTrue reports whether a pod has a condition that is true.
func IsPodTrue(p *corev1.Pod, condition corev1.PodConditionType) bool {
	return PodCondition(p, condition).Status == corev1.ConditionTrue
}

// PodCondition returns a condition of a pod. Its status is empty if there is none.
func PodCondition(p *corev1.Pod, condition corev1.PodConditionType) corev1.PodCondition {
	for _, c := range p.Status.Conditions {
		if c.Type == condition {
			return c
		}
	}
	return corev1.PodCondition{}
}
