package controllers

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
)

// applyStatefulSet reports whether a StatefulSet has got the desired template.
//
// One that is held keeps its template. A partition would not suffice: at zero replicas, Kubernetes makes the newest
// template the current one.
func (r *Reconciler) applyStatefulSet(ctx context.Context, s *observedState, out *outcome, v resources.Validator, isHeld bool) bool {
	desired, live := v.StatefulSet, s.cluster.StatefulSets[v.Name]
	if live == nil {
		return r.applyObject(ctx, s, out, desired)
	}

	// The desired template keeps parts of the live one, such as the role. Copied from an outdated cache, they would revert
	// the last write, and so restart the pod again and again. The update of the cache triggers the next reconcile.
	if r.applier.IsOutdated(live) {
		if *desired.Spec.Replicas == 0 { // a stop cannot wait, because its pod is killed now
			r.scale(ctx, s, out, live, 0)
		}
		return false
	}

	if !isHeld || resources.HasTemplate(live, desired) {
		if r.applyObject(ctx, s, out, desired) {
			return true
		}
	} else {
		r.createOnce(ctx, s, out, desired) // its metadata
	}

	r.scale(ctx, s, out, live, *desired.Spec.Replicas)
	return false
}

// stopStatefulSet is for a validator whose other objects cannot be written. Its pod may stop, but no new one may start.
func (r *Reconciler) stopStatefulSet(ctx context.Context, s *observedState, out *outcome, v resources.Validator) {
	live := s.cluster.StatefulSets[v.Name]
	if replicas, ok := lifecycle.ReplicasWithoutObjects(v.StatefulSet, live); ok {
		r.scale(ctx, s, out, live, replicas)
	}
}

// scale sets the replicas of a StatefulSet, and holds its pod. It leaves the template, which the API server may reject.
func (r *Reconciler) scale(ctx context.Context, s *observedState, out *outcome, live *appsv1.StatefulSet, replicas int32) {
	if !lifecycle.NeedsScaling(s.network, live, replicas) {
		return
	}

	const format = `{"metadata":{"uid":%q},"spec":{"replicas":%d,"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":1}}}}`
	patch := client.RawPatch(apitypes.MergePatchType, fmt.Appendf(nil, format, live.UID, replicas))
	out.recordError(client.IgnoreNotFound(r.applier.Patch(ctx, live, patch)))
}
