package write

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/state"
)

// retryMissingPods makes the StatefulSet controller try again to create pods, once per state.RequeueInterval. After a rejection,
// it backs off for up to 1000 s and does not notice that a quota or policy has changed. But it handles each change of a
// StatefulSet at once.
func (w objectWriter) retryMissingPods(ctx context.Context) {
	now := w.state.Now.Truncate(state.RequeueInterval).UTC().Format(time.RFC3339)

	for _, validator := range slices.Sorted(maps.Keys(w.state.PodMissingSince)) {
		set, since := w.state.Cluster.StatefulSets[validator], w.state.PodMissingSince[validator]
		isOwn := set != nil && metav1.IsControlledBy(set, w.state.Network)
		isOverdue := w.state.Now.Sub(since) >= state.GracePeriod
		if !isOwn || !isOverdue || set.Annotations[v1alpha1.AnnotationRetry] == now {
			continue
		}

		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationRetry, now)
		w.out.Report(client.IgnoreNotFound(w.applier.Patch(ctx, set, client.RawPatch(apitypes.MergePatchType, patch))))
	}
}
