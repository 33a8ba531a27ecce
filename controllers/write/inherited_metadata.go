package write

import (
	"context"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/internal/manifest/inherit"
)

// inheritMetadata updates spec.inheritedMetadata on the objects that the applier does not write: pods, and those that
// remain of earlier validators and revisions. Their other entries take precedence, such as those of a pod template.
func (w objectWriter) inheritMetadata(ctx context.Context) {
	objects := w.state.Cluster.View().Except(w.desired.Objects.All())
	for _, pod := range w.state.Cluster.Pods {
		objects = append(objects, pod)
	}

	for _, live := range objects {
		updated := live.DeepCopyObject().(client.Object)
		inherit.Remove(updated)
		inherit.Add(updated, w.state.Network.Spec.InheritedMetadata, updated)
		if !live.GetDeletionTimestamp().IsZero() || hasSameEntries(updated, live) {
			continue
		}

		err := w.applier.Patch(ctx, updated, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}))
		if !apierrors.IsConflict(err) { // the update of the cache triggers another reconcile
			w.out.Report(client.IgnoreNotFound(err))
		}
	}
}

func hasSameEntries(a, b metav1.Object) bool {
	return maps.Equal(a.GetLabels(), b.GetLabels()) && maps.Equal(a.GetAnnotations(), b.GetAnnotations())
}
