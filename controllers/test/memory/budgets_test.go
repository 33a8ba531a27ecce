package memory

import (
	"fmt"
	"testing"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/testkits/memcluster"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// refuseBudget plays a policy against each write of one budget, except for its deletion.
func (c *memoryCluster) refuseBudget(name string) {
	c.server.Admit = func(e memcluster.Event) error {
		if e.Kind == "PodDisruptionBudget" && e.New != nil && e.New.GetName() == name {
			return forbid("poddisruptionbudgets", ownPolicy)
		}
		return nil
	}
}

// Pods change between the shared budget and their own: b has a third of the stake, and d has a last copy.
func TestPodKeepsItsBudgetUntilTheNextIsWritten(t *testing.T) {
	suitetest.Long(t)

	settings := map[string]*bool{"unset": nil, "false": new(false), "true": new(true)}

	for _, change := range [][2]string{{"false", "unset"}, {"unset", "false"}, {"true", "unset"}, {"unset", "true"}} {
		for _, refused := range []string{"alpha", "alpha-b", "alpha-d"} {
			for _, isPaused := range []bool{false, true} {
				t.Run(fmt.Sprintf("replaceOnDrain %v without %s, paused %t", change, refused, isPaused), func(t *testing.T) {
					checkChangeOfBudgets(t, settings[change[0]], settings[change[1]], refused, isPaused)
				})
			}
		}
	}
}

func checkChangeOfBudgets(t *testing.T, before, after *bool, refused string, isPaused bool) {
	c := onlyDHasOldBlocks(t)
	c.edit(func(spec *v1alpha1.PosNetworkSpec) {
		spec.Disruption.AllowQuorumLoss = new(false)
		spec.Disruption.ReplaceOnDrain = before
		spec.Paused = isPaused
	})
	c.reconcile()

	c.refuseBudget(refused)
	c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Disruption.ReplaceOnDrain = after })
	c.reconcile()
	c.reconcile()

	validators := []string{"a", "b", "c", "d"}
	for _, name := range validators {
		if len(c.budgetsOf(resources.PodName(alpha.Name, name))) == 0 {
			t.Errorf("%s has no budget", name)
		}
	}

	c.server.Admit = nil
	c.reconcile()
	for _, name := range validators {
		if budgets := c.budgetsOf(resources.PodName(alpha.Name, name)); len(budgets) != 1 {
			t.Errorf("without the policy, %s has the budgets %+v", name, budgets)
		}
	}
}

// A budget that is never admitted must not freeze that of the other pods.
func TestSharedBudgetChangesNextToARefusedOne(t *testing.T) {
	c := newHostedCluster(t)
	c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Disruption.AllowQuorumLoss = new(false) })
	c.reconcile()

	c.refuseBudget("alpha-b")
	c.remove("alpha-b", &policyv1.PodDisruptionBudget{})
	c.reconcile()
	before := c.budgetOf("alpha-a-0").MinAvailable.IntValue()

	c.editStatus = onlyOldBlocksOn("d")
	c.poll(100)
	c.reconcile()
	if after := c.budgetOf("alpha-a-0").MinAvailable.IntValue(); after != before-1 || !c.isHeld(podOfD) {
		t.Errorf("the shared budget has required %d pods, and now %d; d is held: %t", before, after, c.isHeld(podOfD))
	}
}

func TestRemovalWaitsForTheBudgetOfTheRemainingCopy(t *testing.T) {
	c := newHostedCluster(t)
	c.editStatus = onlyOldBlocksOn("a", "d")
	c.poll(100)
	c.reconcile()

	c.refuseBudget("alpha-a")
	c.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.Validators = spec.Validators[:3] })
	c.chain = c.chain[:3]
	c.poll(101)
	c.reconcile()
	c.wantDeleted()

	c.server.Admit = nil
	c.reconcile()
	if !c.isHeld("alpha-a-0") || len(c.deleted) == 0 {
		t.Errorf("a is held: %t, after the deletion of %v", c.isHeld("alpha-a-0"), c.deleted)
	}
}
