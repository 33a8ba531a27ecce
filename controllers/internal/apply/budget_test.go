package apply_test

import (
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// applyAsRelease applies an object as the operators of all releases do.
func (r *testApplier) applyAsRelease(o client.Object) error {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(o)
	if err != nil {
		return err
	}
	delete(fields, "status")

	configuration := client.ApplyConfigurationFromUnstructured(&unstructured.Unstructured{Object: fields})
	return r.client.Apply(r.t.Context(), configuration, client.FieldOwner(resources.ManagedBy), client.ForceOwnership)
}

// A budget gets minAvailable regardless of its field manager.
func TestStoredBudgetGetsMinAvailable(t *testing.T) {
	suitetest.FullOnly(t, "it needs the validation of a real API server")
	const toMinAvailable = `{"spec":{"maxUnavailable":null,"minAvailable":0}}`
	histories := map[string]struct{ manager, patch string }{
		"applied by f1d728b":    {resources.ManagedBy, `{}`},
		"converted by 5d71f238": {resources.ManagedBy, toMinAvailable},
		"edited by a user":      {"kubectl-edit", `{"spec":{"maxUnavailable":2}}`},
	}
	for name, history := range histories {
		t.Run(name, func(t *testing.T) {
			r := newTestApplier(t, quickstart)
			desired := r.desired("PodDisruptionBudget", "alpha-alice").(*policyv1.PodDisruptionBudget)
			desired.Spec.MinAvailable = ptr(intstr.FromInt(0))
			old := desired.DeepCopy()
			old.Spec.MinAvailable = nil
			old.Spec.MaxUnavailable = ptr(intstr.FromInt(1))

			r.check(r.applyAsRelease(old))
			r.patch(old, history.manager, history.patch)

			r.check(r.applyOne(desired))
			got := r.live(desired).(*policyv1.PodDisruptionBudget).Spec
			if got.MaxUnavailable != nil || got.MinAvailable.String() != "0" {
				t.Fatalf("after the upgrade, the budget is %+v", got)
			}
			r.assertSettled(desired)
		})
	}
}
