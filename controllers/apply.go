package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/controllers/resources"
)

// apply writes the desired objects. If one of them cannot be written, only objects that depend on
// it are skipped.
func (r *Reconciler) apply(ctx context.Context, s *observedState, d *desiredState) {
	if d.budgets != nil {
		r.replaceBudgets(ctx, s, d)
	}
	if d.objects == nil || !s.recordError(r.clearRestoredFirstStart(ctx, s)) {
		return
	}
	peersRevision := s.addFaultFile(d)
	hasGenesis := true
	for _, o := range d.objects.CreateOnce {
		hasGenesis = r.createOnce(ctx, s, o) && hasGenesis
	}
	for _, o := range d.objects.Shared {
		if !r.applyObject(ctx, s, o) && isBudget(o) {
			d.actions.WithholdStakeChanges()
		}
	}
	if !hasGenesis {
		return // nodes could start with the genesis of another network
	}
	if !s.recordError(r.applyFirstStart(ctx, s, d)) {
		return // a node could take a new volume for its first one
	}
	if r.replaceClaimTemplates(ctx, s) {
		return
	}
	if a := d.actions; len(a.Release) > 0 {
		log.FromContext(ctx).Info("rollout step", "validators", a.Release, "progress", a.Progress)
	}
	for i := range d.objects.Validators {
		r.applyValidator(ctx, s, d, i, peersRevision)
	}
	if name := d.actions.ChainPausedBy; name != "" {
		r.recordEvent(ctx, s.network, name, corev1.EventTypeNormal, eventChainPaused, "restarting %s, which the quorum needs: the chain is paused until it is online", name)
	}
	for _, name := range d.actions.Delete {
		if pod := s.cluster.Pods[name]; pod != nil {
			s.recordError(r.applier.Delete(ctx, pod))
		}
	}
	r.prune(ctx, s, d)
}

// replaceBudgets writes the budgets while no other object may change. No stake changes meanwhile.
func (r *Reconciler) replaceBudgets(ctx context.Context, s *observedState, d *desiredState) {
	for _, o := range d.budgets {
		if !r.applyObject(ctx, s, o) {
			return
		}
	}

	for _, o := range s.cluster.except(d.budgets) {
		if isBudget(o) && metav1.IsControlledBy(o, s.network) {
			s.recordError(r.applier.Delete(ctx, o))
		}
	}
}

func isBudget(o client.Object) bool {
	_, ok := o.(*policyv1.PodDisruptionBudget)
	return ok
}

// createOnce and applyObject report whether the object exists as desired.
func (r *Reconciler) createOnce(ctx context.Context, s *observedState, o client.Object) bool {
	_, err := r.applier.CreateOnce(ctx, s.network, o, s.cluster.live(o))
	return s.recordError(err)
}

func (r *Reconciler) applyObject(ctx context.Context, s *observedState, o client.Object) bool {
	return s.recordError(r.applier.Apply(ctx, s.network, o, s.cluster.live(o)))
}

// applyValidator writes the objects of a validator. The StatefulSet is last, because its pod must
// not mount objects that do not belong to the network.
func (r *Reconciler) applyValidator(ctx context.Context, s *observedState, d *desiredState, i int, peersRevision string) {
	v := d.objects.Validators[i]
	if v.Keys != nil && !r.createOnce(ctx, s, v.Keys) || !r.applyObject(ctx, s, v.Config) {
		return
	}
	volumes := &r.historyOf(s.network).volumes
	if !s.test.Wipes(v.Name) && !volumes.apply(ctx, r.applier, s, v.Claim, s.cluster.Claims[v.Name]) {
		return
	}
	if live := s.cluster.StatefulSets[v.Name]; live != nil {
		resources.KeepRole(v.StatefulSet, live)
		resources.KeepOverrides(v.StatefulSet, live)
	}
	r.applyObject(ctx, s, v.StatefulSet)
	if pod := s.cluster.Pods[v.Name]; pod != nil && pod.DeletionTimestamp.IsZero() {
		s.recordError(r.applier.SetPodMetadata(ctx, pod, map[string]string{resources.LabelRole: v.Role},
			map[string]string{resources.AnnotationPeers: peersRevision}))
	}
}
