package cluster

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
)

// The pods of a temporary network keep the labels of its spec, because a policy or a service mesh may depend on them. But a
// Service of the user's own can select the original's pods by such a label, and would then send its clients to both networks.

// sharedLabels are those that the operator gives to the pods of all networks alike.
var sharedLabels = []string{
	v1alpha1.LabelName, v1alpha1.LabelComponent, v1alpha1.LabelManagedBy, v1alpha1.LabelValidator, v1alpha1.LabelRole,
}

// checkServices returns an error if a Service would select the pods of a run, at its start or after an edit.
func (c *cluster) checkServices(ctx context.Context, t *v1alpha1.PosTest, n *v1alpha1.PosNetwork) error {
	versions, err := manifest.NetworkVersions(n, t)
	if err != nil {
		return err
	}

	var labels []string
	for _, version := range versions {
		labels = append(labels, podLabels(&version.Spec)...)
	}
	if len(labels) == 0 {
		return nil
	}

	var services corev1.ServiceList
	if err := c.get(ctx, &services, "services"); err != nil {
		return err
	}

	for _, s := range services.Items {
		if label, isSelected := findSelectedLabel(s.Spec.Selector, labels); isSelected {
			return fmt.Errorf("the Service %s would send its clients to the temporary pods, which have the label %s: "+
				"remove that label, or use another namespace", s.Name, label)
		}
	}
	return nil
}

// podLabels returns the labels that a spec gives to any of its pods, each as KEY=VALUE.
func podLabels(spec *v1alpha1.PosNetworkSpec) (all []string) {
	sets := []map[string]string{spec.InheritedMetadata.Labels, spec.Template.Labels}
	for _, v := range spec.Validators {
		if v.Template != nil {
			sets = append(sets, v.Template.Labels)
		}
	}

	for _, set := range sets {
		for key, value := range set {
			all = append(all, key+"="+value)
		}
	}
	return all
}

// findSelectedLabel returns one of the labels by which a selector can match a pod.
func findSelectedLabel(selector map[string]string, labels []string) (label string, isSelected bool) {
	for key, value := range selector {
		switch {
		case slices.Contains(labels, key+"="+value):
			label = max(label, key+"="+value)
		case !slices.Contains(sharedLabels, key):
			return "", false
		}
	}

	return label, label != ""
}
