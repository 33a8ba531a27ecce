package convergetest

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
)

// lossAudit checks the reports about the loss of one chain. It belongs to invariant 6, which outlasts the blocks.
type lossAudit struct {
	world *world

	wasSeen bool // a status has had a block, while the authority's Secret existed

	mayBeLost bool   // no node with a StatefulSet has had a block, although the chain had some
	isLost    bool   // nor has the volume of any other node
	lostAt    second // with isLost
}

func (a *lossAudit) tick() {
	w := a.world
	if a.isLost || w.chain.height() == 0 {
		return
	}

	for i, n := range w.nodes {
		if n.height > 0 && w.cluster.members[i].hasSet() {
			return
		}
	}
	a.mayBeLost = w.hasLostBlocks
	a.isLost = !slices.ContainsFunc(w.nodes[:], func(n node) bool { return n.height > 0 })
	a.lostAt = w.now
}

func (a *lossAudit) checkReconcile(before v1alpha1.PosNetworkStatus, by *attempt, isInterrupted bool) {
	w := a.world
	if !by.hasStatus || w.status.NetworkID != w.chain.id.String() {
		return
	}

	isReported := w.isTrue(v1alpha1.ConditionChainLost)
	wasReported := meta.IsStatusConditionTrue(before.Conditions, v1alpha1.ConditionChainLost)
	hasWarning := slices.ContainsFunc(by.events, func(e event) bool { return e.IsWarning && e.Reason == conditions.ReasonChainLost })
	isLossVisible := a.isLost && a.wasSeen && w.operator.polls.contactTime > a.lostAt+statusDelay

	switch isNew := isReported && !wasReported; {
	case isReported && !a.mayBeLost:
		w.violate(6, "a volume has the blocks, but the status says %s", w.message(v1alpha1.ConditionChainLost))
	case wasReported && !isReported:
		w.violate(6, "the status has forgotten the loss of the chain")
	case hasWarning && !isNew, isNew && !hasWarning && !isInterrupted:
		w.violate(6, "the loss of the chain does not have exactly one Warning")
	case (isReported || (isLossVisible && w.status.Phase != v1alpha1.PhaseHibernated)) && w.isTrue(v1alpha1.ConditionReady):
		w.violate(6, "the chain was lost at %d s, but the network is %s", a.lostAt, w.message(v1alpha1.ConditionReady))
	}

	a.wasSeen = a.wasSeen || (w.status.Height > 0 && !w.cluster.isAuthorityLost)
}

// restoreWithoutData suspends the network, and gives it what a backup without volumes has: neither blocks nor a status.
// The user resets it in the end.
func (w *world) restoreWithoutData() {
	w.user.toggleHibernation()
	w.awaitReady(func() bool { return !w.cluster.hasPods() })

	for i := range w.user.usedNames {
		w.api.delete(w.api.claim(i))
	}
	w.wait(statusDelay)

	restored := w.network().DeepCopy()
	restored.Status = v1alpha1.PosNetworkStatus{}
	w.api.server.Put(restored)
	w.user.toggleHibernation()
	w.awaitLoss()

	w.operator.restart(1)
	w.wait(statusDelay + wipedTimeout)
	if slices.ContainsFunc(w.nodes[:], func(n node) bool { return n.isRunning && !n.isWiped }) {
		w.violate(6, "a node votes for a second block 1")
	}

	w.resets.request(w.chain.id.String())
	w.await(w.resets.isComplete)
}

func (w *world) awaitLoss() {
	for deadline := w.now + scenarioTimeout; w.violation == nil && !w.isTrue(v1alpha1.ConditionChainLost); w.tick() {
		if w.now == deadline {
			w.violate(6, "the loss of the chain is not reported: %s", w.message(v1alpha1.ConditionReady))
		}
	}
}
