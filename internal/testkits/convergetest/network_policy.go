package convergetest

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
)

// operatorPod has the namespace and the label of an installation.
var operatorPod = &corev1.Pod{
	ObjectMeta: metav1.ObjectMeta{Namespace: "posnet-system", Labels: map[string]string{v1alpha1.LabelName: "posnet-operator"}},
}

// admitsOperator reports whether the operator can connect to the API of a member.
func (a *api) admitsOperator(i int) bool {
	policy := find[*networkingv1.NetworkPolicy](a, networkKey.Name)

	return policy == nil || slices.Contains(AdmittedPorts([]networkingv1.NetworkPolicy{*policy}, operatorPod, a.pod(i)), resources.PortAPI)
}

// AdmittedPorts evaluates the ingress rules of the policies in the namespace of a pod, as the network of a cluster does.
func AdmittedPorts(policies []networkingv1.NetworkPolicy, from, to *corev1.Pod) (ports []int) {
	matches := func(s *metav1.LabelSelector, set labels.Set) bool {
		selector, err := metav1.LabelSelectorAsSelector(s)
		return err == nil && selector.Matches(set)
	}
	isSource := func(p networkingv1.NetworkPolicyPeer) bool {
		isInNamespace := from.Namespace == to.Namespace
		if p.NamespaceSelector != nil {
			isInNamespace = matches(p.NamespaceSelector, labels.Set{corev1.LabelMetadataName: from.Namespace})
		}
		return p.IPBlock == nil && isInNamespace && (p.PodSelector == nil || matches(p.PodSelector, from.Labels))
	}

	for _, policy := range policies {
		for _, rule := range policy.Spec.Ingress {
			if matches(&policy.Spec.PodSelector, to.Labels) && (len(rule.From) == 0 || slices.ContainsFunc(rule.From, isSource)) {
				for _, port := range rule.Ports {
					ports = append(ports, port.Port.IntValue())
				}
			}
		}
	}

	slices.Sort(ports)
	return slices.Compact(ports)
}
