package resources

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// ManagedBy is the value of v1alpha1.LabelManagedBy, and the operator's field manager.
const ManagedBy = "posnet-operator"

// The values of v1alpha1.LabelRole. See KeepRole.
const (
	RoleValidator = "validator"
	RoleFullNode  = "full-node"
)

// NetworkLabels returns the labels of objects that do not belong to a single validator.
func NetworkLabels(network string) map[string]string {
	return map[string]string{
		v1alpha1.LabelName:      "posnet",
		v1alpha1.LabelInstance:  network,
		v1alpha1.LabelManagedBy: ManagedBy,
		v1alpha1.LabelComponent: "network",
		v1alpha1.LabelNetwork:   network,
	}
}

// ValidatorLabels returns the labels of the objects of one validator.
func ValidatorLabels(network, validator string) map[string]string {
	l := NetworkLabels(network)
	l[v1alpha1.LabelComponent] = "validator"
	l[v1alpha1.LabelValidator] = validator
	return l
}

// podSelector selects the pods of a network.
func podSelector(network string) map[string]string {
	return map[string]string{v1alpha1.LabelNetwork: network, v1alpha1.LabelComponent: "validator"}
}

// meta returns the metadata of an object that is deleted with its network.
func meta(n *v1alpha1.PosNetwork, name string, labels map[string]string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Namespace: n.Namespace, Labels: labels, OwnerReferences: []metav1.OwnerReference{owner(n)}}
}

// noPruneAnnotations prevent GitOps tools from deleting objects that are in no Git repository: Argo
// CD, which also must not report them as out of sync, and Flux.
var noPruneAnnotations = map[string]string{
	"argocd.argoproj.io/sync-options":    "Prune=false,Delete=false",
	"argocd.argoproj.io/compare-options": "IgnoreExtraneous",
	"kustomize.toolkit.fluxcd.io/prune":  "disabled",
}

// retainedMeta returns the metadata of objects that outlive the network, depending on its retention
// policy. Argo CD tracks objects by v1alpha1.LabelInstance and prunes those without an owner, so these
// objects do not have it.
func retainedMeta(n *v1alpha1.PosNetwork, name string, labels map[string]string) metav1.ObjectMeta {
	m := metav1.ObjectMeta{Name: name, Namespace: n.Namespace, Labels: labels, Annotations: maps.Clone(noPruneAnnotations)}
	delete(m.Labels, v1alpha1.LabelInstance)
	if n.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes {
		m.OwnerReferences = []metav1.OwnerReference{owner(n)}
	}
	return m
}

func owner(n *v1alpha1.PosNetwork) metav1.OwnerReference {
	return *metav1.NewControllerRef(n, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
}
