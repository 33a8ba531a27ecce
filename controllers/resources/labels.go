package resources

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Labels of the objects. LabelNetwork and LabelValidator identify the owner; the others are
// recommended by Kubernetes.
const (
	LabelNetwork   = "posnet.dev/network"
	LabelValidator = "posnet.dev/validator"
	LabelName      = "app.kubernetes.io/name"
	LabelInstance  = "app.kubernetes.io/instance"
	LabelManagedBy = "app.kubernetes.io/managed-by"
	LabelComponent = "app.kubernetes.io/component"

	// ManagedBy is the value of LabelManagedBy, and the operator's field manager.
	ManagedBy = "posnet-operator"

	// LabelRole of a pod is RoleValidator or RoleFullNode. The Service for clients selects pods by
	// it. When a stake changes, the operator changes the label of the running pod, because a change
	// of the pod template would restart it. See KeepRole.
	LabelRole     = "posnet.dev/role"
	RoleValidator = "validator"
	RoleFullNode  = "full-node"
)

// Annotations of the objects.
const (
	// AnnotationKey of a Secret with keys and of a StatefulSet is the public signing key, hex.
	AnnotationKey = "posnet.dev/key"
	// AnnotationVRFKey of a StatefulSet is the public VRF key, hex.
	AnnotationVRFKey = "posnet.dev/vrf-key"
	// AnnotationNetworkID of a StatefulSet is the hash of the genesis, hex.
	AnnotationNetworkID = "posnet.dev/network-id"
	// AnnotationTemplate of a StatefulSet is the SHA-256 of the applied pod template. The stored
	// template can differ, because admission policies can change it.
	AnnotationTemplate = "posnet.dev/template"
	// AnnotationOverrides of a StatefulSet has the validator's own settings in JSON, if it has any. They remain in
	// force after its removal from the spec, until it has left the chain.
	AnnotationOverrides = "posnet.dev/overrides"
	// AnnotationDefaultImage of a StatefulSet is Input.Image, also if the validator has another image.
	AnnotationDefaultImage = "posnet.dev/default-image"
	// AnnotationStarted of the authority's Secret is set once the chain has a block.
	AnnotationStarted = "posnet.dev/started"
	// AnnotationPeers of a running pod is a hash of the files in the ConfigMap of the peers. A change makes the kubelet
	// update them at once. It is not part of the template.
	AnnotationPeers = "posnet.dev/peers"
)

// NetworkLabels returns the labels of objects that do not belong to a single validator.
func NetworkLabels(network string) map[string]string {
	return map[string]string{
		LabelName:      "posnet",
		LabelInstance:  network,
		LabelManagedBy: ManagedBy,
		LabelComponent: "network",
		LabelNetwork:   network,
	}
}

// ValidatorLabels returns the labels of the objects of one validator.
func ValidatorLabels(network, validator string) map[string]string {
	l := NetworkLabels(network)
	l[LabelComponent] = "validator"
	l[LabelValidator] = validator
	return l
}

// podSelector selects the pods of a network.
func podSelector(network string) map[string]string {
	return map[string]string{LabelNetwork: network, LabelComponent: "validator"}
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
// policy. Argo CD tracks objects by LabelInstance and prunes those without an owner, so these
// objects do not have it.
func retainedMeta(n *v1alpha1.PosNetwork, name string, labels map[string]string) metav1.ObjectMeta {
	m := metav1.ObjectMeta{Name: name, Namespace: n.Namespace, Labels: labels, Annotations: maps.Clone(noPruneAnnotations)}
	delete(m.Labels, LabelInstance)
	if n.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes {
		m.OwnerReferences = []metav1.OwnerReference{owner(n)}
	}
	return m
}

func owner(n *v1alpha1.PosNetwork) metav1.OwnerReference {
	return *metav1.NewControllerRef(n, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
}
