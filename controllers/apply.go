package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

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

	if d.hasOnlyBudgets { // also during a pause, which must hold up no drain
		r.replaceBudgets(ctx, s, d, out)
	}
	if !s.network.Spec.Paused {
		r.applyObjects(ctx, s, d, out)
		r.applyAppEnv(ctx, s, out, &h.appEnvBackoff)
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
	r.deleteAll(ctx, out, objects)
}

func (r *Reconciler) applyTest(ctx context.Context, s *observedState, d *desiredState, out *outcome) {
	out.tested = s.testedNetwork(d, out)
	out.retry(r.tests.Apply(ctx, out.tested))
}

// applyObjects writes the desired objects. If one of them cannot be written, only objects that depend on
// it are skipped.
func (r *Reconciler) applyObjects(ctx context.Context, s *observedState, d *desiredState, out *outcome) {
	r.retryMissingPods(ctx, s, out)
	if d.objects == nil {
		return
	}

	if !r.applyShared(ctx, s, d, out) {
		for _, v := range d.objects.Validators {
			r.stopStatefulSet(ctx, s, out, v)
		}
		return
	}
	if r.replaceClaimTemplates(ctx, s, out) {
		return
	}

	for _, v := range lifecycle.LargestFirst(d.objects.Validators, d.topology.Nodes) {
		if r.applyValidator(ctx, s, d, out, v) && slices.Contains(d.actions.Release, v.Name) {
			r.recordRelease(ctx, s, d, v.Name)
		}
	}
	for _, name := range d.actions.Delete {
		if pod := s.cluster.Pods[name]; pod != nil {
			out.recordError(r.applier.Delete(ctx, pod))
		}
	}
	for _, name := range d.actions.Move {
		r.newMover(s, d, out).begin(ctx, name)
	}
	r.deleteAll(ctx, out, s.cluster.view().Obsolete(d.objects.All(), d.topology.Nodes, s.chain()))
	r.inheritMetadata(ctx, s, d, out)
}

// applyShared writes the objects of the whole network, and reports whether nodes may start.
func (r *Reconciler) applyShared(ctx context.Context, s *observedState, d *desiredState, out *outcome) bool {
	if out.lacksEmptyRecord { // the Secret would get the annotation "started", which then counts as evidence of blocks
		return false
	}
	if !out.recordError(r.clearRestoredFirstStart(ctx, s)) {
		return false
	}

	hasGenesis := true
	for _, o := range d.objects.CreateOnce {
		hasGenesis = r.createOnce(ctx, s, out, o) && hasGenesis
	}
	for _, o := range d.objects.Shared {
		isApplied := r.applyObject(ctx, s, out, o)
		if !isApplied && isBudget(o) {
			out.hasBudgetFailed = true
		}
		if service, isAPI := asAPIService(s.network, o); isApplied && isAPI {
			out.apiService = service
		}
	}

	// Otherwise a node could start with the genesis of another network, or take a new volume for its first one.
	return hasGenesis && r.applyFirstStart(ctx, s, d, out)
}

func (r *Reconciler) recordRelease(ctx context.Context, s *observedState, d *desiredState, name string) {
	log.FromContext(ctx).Info("rollout step", "validators", []string{name}, "progress", d.actions.Progress)
	if name == d.actions.ChainPausedBy {
		r.events.record(ctx, s.network, name, corev1.EventTypeNormal, eventChainPaused,
			"restarting %s, which the quorum needs: the chain is halted until it is online", name)
	}
}

// replaceBudgets writes the budgets while no other object may change. No stake changes meanwhile.
func (r *Reconciler) replaceBudgets(ctx context.Context, s *observedState, d *desiredState, out *outcome) {
	for _, o := range d.budgets {
		if !r.applyObject(ctx, s, out, o) {
			return
		}
	}

	r.deleteAll(ctx, out, s.cluster.view().ObsoleteBudgets(d.budgets))
}

func (r *Reconciler) deleteAll(ctx context.Context, out *outcome, objects []resources.Object) {
	for _, o := range objects {
		out.recordError(r.applier.Delete(ctx, o))
	}
}

func isBudget(o client.Object) bool {
	_, ok := o.(*policyv1.PodDisruptionBudget)
	return ok
}

// createOnce and applyObject report whether the object exists as desired.
func (r *Reconciler) createOnce(ctx context.Context, s *observedState, out *outcome, o client.Object) bool {
	_, err := r.applier.CreateOnce(ctx, s.network, o, s.cluster.live(o))
	return out.recordError(err)
}

func (r *Reconciler) applyObject(ctx context.Context, s *observedState, out *outcome, o client.Object) bool {
	return out.recordError(r.applier.Apply(ctx, s.network, o, s.cluster.live(o)))
}

// applyValidator writes the objects of a validator, and reports whether it has got the desired template. The
// StatefulSet is last, because its pod must not mount objects that do not belong to the network.
func (r *Reconciler) applyValidator(ctx context.Context, s *observedState, d *desiredState, out *outcome, v resources.Validator) bool {
	volumes := &r.historyOf(s.network).volumes
	moves := r.newMover(s, d, out)
	leavesClaim := moves.holdsClaim(ctx, v.Name) || s.test.Wipes(v.Name) || s.deletedClaim(v.Name) != nil
	hasObjects := (v.Keys == nil || r.createOnce(ctx, s, out, v.Keys)) && r.applyObject(ctx, s, out, v.Config) &&
		(leavesClaim || volumes.apply(ctx, r.applier, s, out, v.Claim, s.cluster.Claims[v.Name]))
	if !hasObjects {
		r.stopStatefulSet(ctx, s, out, v)
		return false
	}

	delete(r.historyOf(s.network).unusedKeys, v.Name) // from now on, its pod may run
	hasTemplate := r.applyStatefulSet(ctx, s, out, v, slices.Contains(d.held, v.Name))
	if pod := s.cluster.Pods[v.Name]; pod != nil && pod.DeletionTimestamp.IsZero() {
		annotations := moves.exitAnnotations(v.Name)
		annotations[resources.AnnotationPeers] = d.peersRevision
		out.recordError(r.applier.SetPodMetadata(ctx, pod, map[string]string{resources.LabelRole: v.Role}, annotations))
	}

	return hasTemplate
}
