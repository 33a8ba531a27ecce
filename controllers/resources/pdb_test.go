package resources_test

import (
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
)

func TestLastCopyHasOneBudgetThatAdmitsNoEviction(t *testing.T) {
	const spec = `
  validators: [{name: alice, stake: 1}, {name: bob, stake: 1}]
  disruption: {allowQuorumLoss: true}
`
	n := network(t, manifestHeader+spec)
	pod := labels.Set(objects(t, input(t, n)).Validators[0].StatefulSet.Spec.Template.Labels)

	var matching []policyv1.PodDisruptionBudgetSpec
	for _, o := range resources.DisruptionBudgets(n, converge.Budget{LastCopies: []string{"alice"}, NonCritical: 1, MaxUnavailable: 1}) {
		budget := o.(*policyv1.PodDisruptionBudget).Spec
		selector, err := metav1.LabelSelectorAsSelector(budget.Selector)
		if err != nil {
			t.Fatal(err)
		}
		if selector.Matches(pod) {
			matching = append(matching, budget)
		}
	}

	if len(matching) != 1 {
		t.Fatalf("the pod has %d budgets", len(matching))
	}
	if b := matching[0]; b.MinAvailable.IntValue() != 1 || *b.UnhealthyPodEvictionPolicy != policyv1.IfHealthyBudget {
		t.Errorf("the budget admits an eviction: %+v", b)
	}
}
