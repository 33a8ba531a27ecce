package resources

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// affinity returns the affinity of the manifest. If the manifest has no rules for the distribution of pods, it adds terms.
func affinity(in Input, terms []spreadTerm) *corev1.Affinity {
	t := in.Network.Spec.Template
	if len(t.TopologySpreadConstraints) > 0 || t.Affinity != nil && t.Affinity.PodAntiAffinity != nil {
		return t.Affinity
	}

	var preferred []corev1.WeightedPodAffinityTerm
	for _, term := range terms {
		preferred = append(preferred, corev1.WeightedPodAffinityTerm{Weight: term.Weight, PodAffinityTerm: affinityTerm(in.Network.Name, term)})
	}

	out := &corev1.Affinity{}
	if t.Affinity != nil {
		*out = *t.Affinity // no deep copy, which would cost a large affinity once for each node
	}
	out.PodAntiAffinity = &corev1.PodAntiAffinity{PreferredDuringSchedulingIgnoredDuringExecution: preferred}

	return out
}

func affinityTerm(network string, term spreadTerm) corev1.PodAffinityTerm {
	selector := &metav1.LabelSelector{MatchLabels: podSelector(network)}
	operator := metav1.LabelSelectorOpIn
	if term.IsRest {
		selector.MatchLabels[v1alpha1.LabelRole] = RoleValidator
		operator = metav1.LabelSelectorOpNotIn
	}
	if len(term.Names) > 0 {
		selector.MatchExpressions = []metav1.LabelSelectorRequirement{{Key: v1alpha1.LabelValidator, Operator: operator, Values: term.Names}}
	}

	if term.PerZone {
		return corev1.PodAffinityTerm{TopologyKey: corev1.LabelTopologyZone, LabelSelector: selector}
	}
	return corev1.PodAffinityTerm{TopologyKey: corev1.LabelHostname, LabelSelector: selector}
}

// keepPlacement leaves out the terms of spreadByCount if the live pod has none, like those of releases up to 0.3.0.
func keepPlacement(desired, live *corev1.PodSpec) {
	selectsRole := func(t corev1.WeightedPodAffinityTerm) bool {
		selector := t.PodAffinityTerm.LabelSelector
		return selector != nil && selector.MatchLabels[v1alpha1.LabelRole] != ""
	}

	if terms := preferredTerms(desired); terms != nil && !slices.ContainsFunc(preferredTerms(live), selectsRole) {
		desired.Affinity = new(*desired.Affinity) // it may belong to the network
		desired.Affinity.PodAntiAffinity = new(*desired.Affinity.PodAntiAffinity)
		desired.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution = slices.DeleteFunc(slices.Clone(terms), selectsRole)
	}
}

func preferredTerms(pod *corev1.PodSpec) []corev1.WeightedPodAffinityTerm {
	if pod.Affinity == nil || pod.Affinity.PodAntiAffinity == nil {
		return nil
	}
	return pod.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution
}
