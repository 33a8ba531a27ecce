package write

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
func (w objectWriter) applyStatefulSet(ctx context.Context, v resources.Validator, isHeld bool) bool {
	desired, live := v.StatefulSet, w.state.Cluster.StatefulSets[v.Name]
	if live == nil {
		return w.applyObject(ctx, desired)
	}

	// The desired template keeps parts of the live one, such as the role. Copied from an outdated cache, they would revert
	// the last write, and so restart the pod again and again. The update of the cache triggers the next reconcile.
	if w.applier.IsOutdated(live) {
		if *desired.Spec.Replicas == 0 { // a stop cannot wait, because its pod is killed now
			w.scale(ctx, live, 0)
		}
		return false
	}

	if !isHeld || resources.HasTemplate(live, desired) {
		if w.applyObject(ctx, desired) {
			return true
		}
	} else {
		w.createOnce(ctx, desired) // its metadata
	}

	w.scale(ctx, live, *desired.Spec.Replicas)
	return false
}

// stopStatefulSet is for a validator whose other objects cannot be written. Its pod may stop, but no new one may start.
func (w objectWriter) stopStatefulSet(ctx context.Context, v resources.Validator) {
	live := w.state.Cluster.StatefulSets[v.Name]
	if replicas, ok := lifecycle.ReplicasWithoutObjects(v.StatefulSet, live); ok {
		w.scale(ctx, live, replicas)
	}
}

// scale sets the replicas of a StatefulSet, and holds its pod. It leaves the template, which the API server may reject.
func (w objectWriter) scale(ctx context.Context, live *appsv1.StatefulSet, replicas int32) {
	if !lifecycle.NeedsScaling(w.state.Network, live, replicas) {
		return
	}

	const format = `{"metadata":{"uid":%q},"spec":{"replicas":%d,"updateStrategy":{"type":"RollingUpdate","rollingUpdate":{"partition":1}}}}`
	patch := client.RawPatch(apitypes.MergePatchType, fmt.Appendf(nil, format, live.UID, replicas))
	w.out.Report(client.IgnoreNotFound(w.applier.Patch(ctx, live, patch)))
}
