package cluster

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// The pods of a temporary network have the labels of the operator. They also keep those of the spec, because a policy or a
// service mesh may depend on them. A Service of the user's own can select the original's pods by either kind, and would then
// send its clients to both networks.

// checkServices returns an error if a Service would select the pods of a run, at its start or after an edit.
func (c *cluster) checkServices(ctx context.Context, t *v1alpha1.PosTest, n *v1alpha1.PosNetwork) error {
	versions, err := manifest.NetworkVersions(n, t)
	if err != nil {
		return err
	}

	var pods []labels.Set
	for _, version := range versions {
		pods = append(pods, nodeLabels(&version.Spec)...)
		if t.Spec.Load != nil {
			pods = append(pods, podLabels(&version.Spec, "load"))
		}
	}

	var services corev1.ServiceList
	if err := c.get(ctx, &services, "services"); err != nil {
		return err
	}

	for _, s := range services.Items {
		if selectsAny(&s.Spec, pods) {
			return fmt.Errorf("the Service %s would send its clients to the temporary pods, which match its selector %s: "+
				"add the label %s with the name of your network to that selector, or use another namespace",
				s.Name, labels.Set(s.Spec.Selector), v1alpha1.LabelNetwork)
		}
	}
	return nil
}

func selectsAny(service *corev1.ServiceSpec, pods []labels.Set) bool {
	if hasNoPods := len(service.Selector) == 0 || service.Type == corev1.ServiceTypeExternalName; hasNoPods {
		return false
	}

	selector := labels.SelectorFromValidatedSet(service.Selector)
	return slices.ContainsFunc(pods, func(pod labels.Set) bool { return selector.Matches(pod) })
}

// podLabels returns the labels of a pod, except for those with the name or the UID of its run, which no Service can know.
// The plugin may not import the operator, so TestPodLabelsAreThoseOfTheOperator compares both.
func podLabels(spec *v1alpha1.PosNetworkSpec, component string) labels.Set {
	ofOperator := labels.Set{v1alpha1.LabelName: "posnet", v1alpha1.LabelManagedBy: "posnet-operator", v1alpha1.LabelComponent: component}

	return labels.Merge(labels.Merge(spec.InheritedMetadata.Labels, spec.Template.Labels), ofOperator)
}

// nodeLabels returns podLabels for each validator and full node.
func nodeLabels(spec *v1alpha1.PosNetworkSpec) (pods []labels.Set) {
	for _, entry := range spec.Validators {
		own := *spec
		own.Validators = []v1alpha1.Validator{entry}
		if entry.Template != nil {
			own.Template.Labels = labels.Merge(spec.Template.Labels, entry.Template.Labels)
		}

		role := "validator"
		if entry.Stake == 0 {
			role = "full-node"
		}

		for _, name := range topology.ValidatorNames(&own) {
			ofNode := labels.Set{v1alpha1.LabelValidator: name, v1alpha1.LabelRole: role, appsv1.PodIndexLabel: "0"}
			pods = append(pods, labels.Merge(podLabels(&own, "validator"), ofNode))
		}
	}

	return pods
}
