package webhook

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/posnet/posnet/api/v1alpha1"
)

// afterSnapshotWarnings reports a new request whose snapshot a deployment tool would delete when it undoes the edit. The
// chain is gone by then. The warning does not depend on the snapshot, which the tool may create after the network.
func afterSnapshotWarnings(old, updated *v1alpha1.PosNetwork) admission.Warnings {
	request := updated.Spec.Reset
	if request == nil || request.AfterSnapshot == "" || ptr.Equal(old.Spec.Reset, request) {
		return nil
	}

	annotation, isManaged := keepAnnotation(updated)
	if !isManaged {
		return nil
	}

	return admission.Warnings{fmt.Sprintf(`a rollback deletes PosSnapshot %s, even after the reset, unless it has the annotation "%s": `+
		`see "posnet manual reset"`, request.AfterSnapshot, annotation)}
}

// keepAnnotation returns the annotation with which the tool that manages a network keeps an object. A HelmRelease of
// Flux counts as Helm. Argo CD only renders a chart, so its objects lack the annotation of a release.
func keepAnnotation(n *v1alpha1.PosNetwork) (annotation string, isManaged bool) {
	// Before version 3, Argo CD tracks objects by a label that other tools set too.
	isArgoCD := func(e metav1.ManagedFieldsEntry) bool { return e.Manager == "argocd-controller" }

	switch {
	case n.Annotations["meta.helm.sh/release-name"] != "":
		return "helm.sh/resource-policy: keep", true
	case n.Labels["kustomize.toolkit.fluxcd.io/name"] != "":
		return "kustomize.toolkit.fluxcd.io/prune: disabled", true
	case n.Annotations["argocd.argoproj.io/tracking-id"] != "", slices.ContainsFunc(n.ManagedFields, isArgoCD):
		return "argocd.argoproj.io/sync-options: Prune=false,Delete=false", true
	}
	return "", false
}
