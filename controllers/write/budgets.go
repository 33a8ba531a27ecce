package write

import (
	"context"
	"slices"

	policyv1 "k8s.io/api/policy/v1"

	"github.com/posnet/posnet/controllers/resources"
)

// A pod changes between the shared budget and its own in two writes, and either can fail. Kubernetes evicts a pod without a
// budget at once, and never one with two. So a pod leaves its old budget only after its new one is written:
//
//   - The budgets of single pods come first. If one fails while the shared budget has its pod, the shared one stays as it is.
//   - Nothing is deleted while any budget fails. That includes a removed node, whose blocks may then have only one other copy.

// replaceBudgets writes the budgets while no other object may change. No stake changes meanwhile.
func (w objectWriter) replaceBudgets(ctx context.Context) {
	for _, o := range w.desired.Budgets {
		w.applyObject(ctx, o)
	}

	w.deleteObsolete(ctx, w.state.Cluster.View().ObsoleteBudgets(w.desired.Budgets))
}

// applyBudget reports whether a budget exists as desired.
func (w objectWriter) applyBudget(ctx context.Context, budget *policyv1.PodDisruptionBudget) bool {
	live := w.state.Cluster.Live(budget)
	old, exists := live.(*policyv1.PodDisruptionBudget)
	isStillNeeded := exists && slices.ContainsFunc(w.out.FailedBudgets, func(own *policyv1.PodDisruptionBudget) bool {
		return resources.CoversPodOf(old, own)
	})

	isApplied := !isStillNeeded && w.out.Succeeded(w.applier.Apply(ctx, w.state.Network, budget, live))
	if !isApplied {
		w.out.FailedBudgets = append(w.out.FailedBudgets, budget)
	}

	return isApplied
}

func (w objectWriter) deleteObsolete(ctx context.Context, obsolete []resources.Object) {
	if !w.out.HasBudgetFailed() {
		deleteAll(ctx, w.applier, w.out, obsolete)
	}
}
