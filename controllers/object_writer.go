package controllers

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
)

// objectWriter brings the objects of a network that keeps its chain to their desired state, in one reconcile.
// It changes neither the status nor the nodes that are polled.
type objectWriter struct {
	apiReader client.Reader
	applier   *apply.Applier
	events    eventRecorder
	moves     mover

	// These outlast the reconcile, in the history of the network.
	volumes    *volumeClaims
	unusedKeys unusedKeys

	state   *observedState
	desired *desiredState
	out     *outcome
}

func (r *Reconciler) newObjectWriter(s *observedState, d *desiredState, out *outcome, h *networkHistory) objectWriter {
	return objectWriter{
		apiReader: r.apiReader, applier: r.applier, events: r.events, moves: r.newMover(s, d, out),
		volumes: &h.volumes, unusedKeys: h.unusedKeys,
		state: s, desired: d, out: out,
	}
}

// applyObjects writes the desired objects. If one of them cannot be written, only objects that depend on
// it are skipped.
func (w objectWriter) applyObjects(ctx context.Context) {
	w.retryMissingPods(ctx)
	if w.desired.objects == nil {
		return
	}

	w.out.failedReleases = slices.DeleteFunc(slices.Clone(w.desired.actions.Release), w.hasUnseenWrite) // until recordRelease
	if !w.applyShared(ctx) {
		for _, v := range w.desired.objects.Validators {
			w.stopStatefulSet(ctx, v)
		}
		return
	}
	if w.replaceClaimTemplates(ctx) {
		return
	}

	for _, v := range lifecycle.LargestFirst(w.desired.objects.Validators, w.desired.topology.Nodes) {
		if w.applyValidator(ctx, v) && slices.Contains(w.desired.actions.Release, v.Name) {
			w.recordRelease(ctx, v.Name)
		}
	}
	for _, name := range w.desired.actions.Delete {
		if pod := w.state.cluster.Pods[name]; pod != nil {
			w.out.recordError(w.applier.Delete(ctx, pod))
		}
	}
	for _, name := range w.desired.actions.Move {
		w.moves.begin(ctx, name)
	}
	deleteAll(ctx, w.applier, w.out, w.state.cluster.view().Obsolete(w.desired.objects.All(), w.desired.topology.Nodes, w.state.chain()))
	w.inheritMetadata(ctx)
}

// applyShared writes the objects of the whole network, and reports whether nodes may start.
func (w objectWriter) applyShared(ctx context.Context) bool {
	if w.out.lacksEmptyRecord { // the Secret would get the annotation "started", which then counts as evidence of blocks
		return false
	}
	if !w.out.recordError(w.clearRestoredFirstStart(ctx)) {
		return false
	}

	hasGenesis := true
	for _, o := range w.desired.objects.CreateOnce {
		hasGenesis = w.createOnce(ctx, o) && hasGenesis
	}
	for _, o := range w.desired.objects.Shared {
		isApplied := w.applyObject(ctx, o)
		if !isApplied && isBudget(o) {
			w.out.hasBudgetFailed = true
		}
		if service, isAPI := asAPIService(w.state.network, o); isApplied && isAPI {
			w.out.apiService = service
		}
	}

	// Otherwise a node could start with the genesis of another network, or take a new volume for its first one.
	return hasGenesis && w.applyFirstStart(ctx)
}

// hasUnseenWrite reports whether the cache lacks the last template that was written for a validator.
func (w objectWriter) hasUnseenWrite(name string) bool {
	live := w.state.cluster.StatefulSets[name]
	return live != nil && w.applier.IsOutdated(live)
}

func (w objectWriter) recordRelease(ctx context.Context, name string) {
	w.out.failedReleases = slices.DeleteFunc(w.out.failedReleases, func(other string) bool { return other == name })

	log.FromContext(ctx).Info("rollout step", "validators", []string{name}, "progress", w.desired.actions.Progress)
	if name == w.desired.actions.ChainPausedBy {
		w.events.record(ctx, w.state.network, name, corev1.EventTypeNormal, eventChainPaused,
			"restarting %s, which the quorum needs: the chain is halted until it is online", name)
	}
}

// replaceBudgets writes the budgets while no other object may change. No stake changes meanwhile.
func (w objectWriter) replaceBudgets(ctx context.Context) {
	for _, o := range w.desired.budgets {
		if !w.applyObject(ctx, o) {
			return
		}
	}

	deleteAll(ctx, w.applier, w.out, w.state.cluster.view().ObsoleteBudgets(w.desired.budgets))
}

// createOnce and applyObject report whether the object exists as desired.
func (w objectWriter) createOnce(ctx context.Context, o client.Object) bool {
	_, err := w.applier.CreateOnce(ctx, w.state.network, o, w.state.cluster.live(o))
	return w.out.recordError(err)
}

func (w objectWriter) applyObject(ctx context.Context, o client.Object) bool {
	return w.out.recordError(w.applier.Apply(ctx, w.state.network, o, w.state.cluster.live(o)))
}

// applyValidator writes the objects of a validator, and reports whether it has got the desired template. The
// StatefulSet is last, because its pod must not mount objects that do not belong to the network.
func (w objectWriter) applyValidator(ctx context.Context, v resources.Validator) bool {
	leavesClaim := w.moves.holdsClaim(ctx, v.Name) || w.state.test.Wipes(v.Name) || w.state.deletedClaim(v.Name) != nil
	hasObjects := (v.Keys == nil || w.createOnce(ctx, v.Keys)) && w.applyObject(ctx, v.Config) &&
		(leavesClaim || w.volumes.apply(ctx, w.applier, w.state, w.out, v.Claim, w.state.cluster.Claims[v.Name]))
	if !hasObjects {
		w.stopStatefulSet(ctx, v)
		return false
	}

	delete(w.unusedKeys, v.Name) // from now on, its pod may run
	hasTemplate := w.applyStatefulSet(ctx, v, slices.Contains(w.desired.held, v.Name))
	if pod := w.state.cluster.Pods[v.Name]; pod != nil && pod.DeletionTimestamp.IsZero() {
		annotations := w.moves.exitAnnotations(v.Name)
		annotations[resources.AnnotationPeers] = w.desired.peersRevision
		w.out.recordError(w.applier.SetPodMetadata(ctx, pod, map[string]string{resources.LabelRole: v.Role}, annotations))
	}

	return hasTemplate
}
