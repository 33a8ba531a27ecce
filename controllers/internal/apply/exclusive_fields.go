package apply

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// removeExcludedFields removes the fields of a live object that the desired one excludes. Server-side apply does
// not remove a field that another manager owns, as after a restore or an edit by a user.
func (a *Applier) removeExcludedFields(ctx context.Context, desired, live client.Object) error {
	var patch string
	switch live := live.(type) {
	case *policyv1.PodDisruptionBudget:
		patch = budgetPatch(desired, live)
	case *corev1.Service:
		patch = servicePatch(desired, live)
	}

	if patch == "" {
		return nil
	}
	return a.Patch(ctx, live, client.RawPatch(apitypes.MergePatchType, []byte(patch)))
}

// budgetPatch removes maxUnavailable, which excludes minAvailable. Until the apply sets minAvailable, the budget has
// neither field and admits no eviction.
func budgetPatch(desired client.Object, live *policyv1.PodDisruptionBudget) string {
	budget, isBudget := desired.(*policyv1.PodDisruptionBudget)
	if !isBudget || budget.Spec.MinAvailable == nil || live.Spec.MaxUnavailable == nil {
		return ""
	}
	return `{"spec":{"maxUnavailable":null}}`
}

// servicePatch closes a load balancer. The API server drops all fields that depend on the type, except for the
// source ranges. They are removed in the same write as the type, so that the load balancer never admits all clients.
func servicePatch(desired client.Object, live *corev1.Service) string {
	service, isService := desired.(*corev1.Service)
	if !isService || live.Spec.Type != corev1.ServiceTypeLoadBalancer || service.Spec.Type == live.Spec.Type {
		return ""
	}
	return fmt.Sprintf(`{"metadata":{"annotations":{%q:null}},"spec":{"type":%q,"loadBalancerSourceRanges":null}}`,
		corev1.AnnotationLoadBalancerSourceRangesKey, service.Spec.Type)
}

// explainImmutableClass adds the remedy to an error about the class of an existing load balancer. The operator does
// not replace the Service by itself, which would lose its address and the source ranges that a user has set on it.
func explainImmutableClass(err error) error {
	cause, isInvalid := apierrors.StatusCause(err, metav1.CauseTypeFieldValueInvalid)
	if !isInvalid || cause.Field != "spec.loadBalancerClass" {
		return err
	}
	return fmt.Errorf("%w: revert spec.api.service.loadBalancerClass, or delete the Service, "+
		"which the operator creates again with a new address", err)
}
