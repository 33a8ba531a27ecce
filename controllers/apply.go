package controllers

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/topology"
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

// prune deletes objects that are no longer desired.
func (r *Reconciler) prune(ctx context.Context, s *observedState, d *desiredState) {
	for _, o := range s.cluster.except(d.objects.All()) {
		if s.isObsolete(d, o) {
			s.recordError(r.applier.Delete(ctx, o))
		}
	}
}

// isObsolete reports whether an object that is not desired can be deleted. The objects of a
// validator are needed until it has left the chain. Then the retention policy applies to its keys
// and its volume.
func (s *observedState) isObsolete(d *desiredState, o client.Object) bool {
	validator := o.GetLabels()[resources.LabelValidator]
	hasLeft := validator != "" && s.hasLeft(d, validator)
	switch o := o.(type) {
	case *corev1.Secret, *corev1.PersistentVolumeClaim:
		return hasLeft && s.network.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes
	case *appsv1.StatefulSet:
		return hasLeft && metav1.IsControlledBy(o, s.network)
	case *corev1.ConfigMap:
		return !s.isMounted(validator, o.Name) && metav1.IsControlledBy(o, s.network)
	}
	return metav1.IsControlledBy(o, s.network)
}

// hasLeft reports whether a name is neither in the spec nor on the chain, and the control loop needs no node of it.
func (s *observedState) hasLeft(d *desiredState, name string) bool {
	chain := s.chain()

	return chain != nil && !chain.HasName(name) && !slices.Contains(topology.ValidatorNames(&s.network.Spec), name) &&
		!slices.ContainsFunc(d.topology.Nodes, func(n topology.Node) bool { return n.Name == name })
}

// isMounted reports whether a ConfigMap is mounted by a validator's pod, or will be if the pod is
// created again: during a rollout, that can be with the previous revision.
func (s *observedState) isMounted(validator, configMap string) bool {
	set, pod := s.cluster.StatefulSets[validator], s.cluster.Pods[validator]
	if pod != nil && hasConfigMapVolume(&pod.Spec, configMap) {
		return true
	}
	return set != nil && (hasConfigMapVolume(&set.Spec.Template.Spec, configMap) ||
		set.Status.ObservedGeneration < set.Generation || set.Status.CurrentRevision != set.Status.UpdateRevision)
}

func hasConfigMapVolume(pod *corev1.PodSpec, configMap string) bool {
	return slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.ConfigMap != nil && v.ConfigMap.Name == configMap })
}
