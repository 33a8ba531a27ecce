package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
)

// apply carries out a plan: first for the objects of the network, then for those of its test, then for the nodes.
func (r *Reconciler) apply(ctx context.Context, s *observedState, d *desiredState, out *outcome, h *networkHistory) {
	switch {
	case s.reset.IsCommitted(): // only advanceReset changes the objects of the network
		r.applyTest(ctx, s, d, out)
	case d.replacesEmptyChain:
		r.deleteEmptyChain(ctx, s, out)
		r.applyTest(ctx, s, d, out)
	default:
		r.applyNetwork(ctx, s, d, out, h)
		r.applyTest(ctx, s, d, out)
		r.monitorNodes(s, d, out)
	}

	out.mining = h.miner.Sync(ctx, s.network, r.miningNetwork(s, d))
}

// applyNetwork writes the objects of a network that keeps its chain.
func (r *Reconciler) applyNetwork(ctx context.Context, s *observedState, d *desiredState, out *outcome, h *networkHistory) {
	r.reportPostponedUpgrade(ctx, s, h)
	r.reportUnseenHosts(ctx, s, h)
	r.newMover(s, d, out).unlockKeys(ctx) // also during a pause, because only this process has the evidence
	for _, w := range d.actions.Warnings {
		r.events.record(ctx, s.network, w.Validator, corev1.EventTypeWarning, eventMaintenanceEnding, "%s", w.Message)
	}
	for _, name := range d.actions.Remove {
		if loss, isLossy := d.actions.RemovedBlocks.LossWith(name); isLossy {
			r.events.record(ctx, s.network, name, corev1.EventTypeWarning, converge.EventBlocksLost, "%s", loss)
		}
	}

	writer := r.newObjectWriter(s, d, out, h)
	if d.hasOnlyBudgets { // also during a pause, which must hold up no drain
		writer.replaceBudgets(ctx)
	}
	if !s.network.Spec.Paused {
		writer.applyObjects(ctx)
		r.applyAppEnv(ctx, s, out, &h.appEnvBackoff)
	}
	for _, name := range out.failedReleases {
		h.loop.ForgetRelease(name)
	}
}

// deleteEmptyChain deletes the objects that depend on the genesis, so that they are created again.
func (r *Reconciler) deleteEmptyChain(ctx context.Context, s *observedState, out *outcome) {
	out.progress = append(out.progress, "the chain has no block yet: starting again with the validators of the spec")

	authority := find[*corev1.Secret](s.cluster, resources.AuthorityName(s.network.Name))
	if authority != nil && authority.Annotations[lifecycle.AnnotationGivenUp] == "" {
		givenUp := authority.DeepCopy()
		metav1.SetMetaDataAnnotation(&givenUp.ObjectMeta, lifecycle.AnnotationGivenUp, "true")

		if !out.recordError(r.applier.Patch(ctx, givenUp, client.MergeFromWithOptions(authority, client.MergeFromWithOptimisticLock{}))) {
			return
		}
	}

	objects, isLast := s.cluster.view().EmptyChainObjects()
	if isLast {
		r.monitor.Forget(client.ObjectKeyFromObject(s.network)) // its validators had other keys
	}
	deleteAll(ctx, r.applier, out, objects)
}

func (r *Reconciler) applyTest(ctx context.Context, s *observedState, d *desiredState, out *outcome) {
	out.tested = s.testedNetwork(d, out)
	out.retry(r.tests.Apply(ctx, out.tested))
}

func deleteAll(ctx context.Context, applier *apply.Applier, out *outcome, objects []resources.Object) {
	for _, o := range objects {
		out.recordError(applier.Delete(ctx, o))
	}
}

func isBudget(o client.Object) bool {
	_, ok := o.(*policyv1.PodDisruptionBudget)
	return ok
}
