package controllers

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// annotationRetry of a StatefulSet is the time of the last retry to create its pod. It is not part of the template.
const annotationRetry = "posnet.dev/retry"

// retryMissingPods makes the StatefulSet controller try again to create pods, once per requeueInterval. After a rejection,
// it backs off for up to 1000 s and does not notice that a quota or policy has changed. But it handles each change of a
// StatefulSet at once.
func (w objectWriter) retryMissingPods(ctx context.Context) {
	now := w.state.now.Truncate(requeueInterval).UTC().Format(time.RFC3339)

	for _, validator := range slices.Sorted(maps.Keys(w.state.podMissingSince)) {
		set, since := w.state.cluster.StatefulSets[validator], w.state.podMissingSince[validator]
		isOwn := set != nil && metav1.IsControlledBy(set, w.state.network)
		isOverdue := w.state.now.Sub(since) >= gracePeriod
		if !isOwn || !isOverdue || set.Annotations[annotationRetry] == now {
			continue
		}

		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, annotationRetry, now)
		w.out.recordError(client.IgnoreNotFound(w.applier.Patch(ctx, set, client.RawPatch(apitypes.MergePatchType, patch))))
	}
}
