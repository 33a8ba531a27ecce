package resources

import (
	"cmp"
	"encoding/json"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/api/v1alpha1"
)

// withOverrides returns the network as one validator sees it: with its own image and template. o can be nil.
func withOverrides(n *v1alpha1.PosNetwork, o *v1alpha1.Validator) *v1alpha1.PosNetwork {
	if o == nil {
		return n
	}

	own := *n
	own.Spec.Image = cmp.Or(o.Image, n.Spec.Image)
	if o.Template != nil {
		own.Spec.Template = mergeTemplates(n.Spec.Template, *o.Template)
	}

	return &own
}

// mergeTemplates replaces resources and placement as whole fields, because a mix could be invalid, such as a request
// above a limit, or select no node. An empty field counts as absent, as it does after encoding.
func mergeTemplates(t, own v1alpha1.NodeTemplate) v1alpha1.NodeTemplate {
	t.Labels = labels.Merge(t.Labels, own.Labels)
	t.Annotations = labels.Merge(t.Annotations, own.Annotations)
	t.Env = slices.Concat(t.Env, own.Env) // see environment

	if hasResources(own.Resources) {
		t.Resources = own.Resources
	}
	if len(own.NodeSelector) > 0 {
		t.NodeSelector = own.NodeSelector
	}
	t.Tolerations = listOr(own.Tolerations, t.Tolerations)
	t.Affinity = cmp.Or(own.Affinity, t.Affinity)
	t.TopologySpreadConstraints = listOr(own.TopologySpreadConstraints, t.TopologySpreadConstraints)
	t.PriorityClassName = cmp.Or(own.PriorityClassName, t.PriorityClassName)
	t.RuntimeClassName = cmp.Or(own.RuntimeClassName, t.RuntimeClassName)
	t.ImagePullPolicy = cmp.Or(own.ImagePullPolicy, t.ImagePullPolicy)
	t.ImagePullSecrets = listOr(own.ImagePullSecrets, t.ImagePullSecrets)

	return t
}

func hasResources(r corev1.ResourceRequirements) bool {
	return len(r.Requests)+len(r.Limits)+len(r.Claims) > 0
}

func listOr[T any](list, fallback []T) []T {
	if len(list) > 0 {
		return list
	}

	return fallback
}

// encodeOverrides returns the value of v1alpha1.AnnotationOverrides.
func encodeOverrides(o *v1alpha1.Validator) string {
	text, err := json.Marshal(o)
	if err != nil {
		panic("encode overrides: " + err.Error()) // impossible for this type
	}

	return string(text)
}

// ReadOverrides returns the topology.Node.Overrides with which a StatefulSet was applied. The result is zero if it
// had none, or if the annotation is damaged.
func ReadOverrides(set *appsv1.StatefulSet) v1alpha1.Validator {
	var o v1alpha1.Validator
	if json.Unmarshal([]byte(set.Annotations[v1alpha1.AnnotationOverrides]), &o) != nil {
		return v1alpha1.Validator{}
	}

	return o
}

// KeepOverrides leaves the overrides of a held StatefulSet as those of its pod. Otherwise a validator that is removed
// during a rollout would wait for settings that no edit can revert.
func KeepOverrides(desired, live *appsv1.StatefulSet) {
	if !IsHeld(desired) {
		return
	}

	delete(desired.Annotations, v1alpha1.AnnotationOverrides)
	if text := live.Annotations[v1alpha1.AnnotationOverrides]; text != "" {
		desired.Annotations[v1alpha1.AnnotationOverrides] = text
	}
}
