package controllers

import (
	"context"
	"maps"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/manifest/inherit"
)

// inheritMetadata updates spec.inheritedMetadata on the objects that the applier does not write: pods, and those that
// remain of earlier validators and revisions. Their other entries take precedence, such as those of a pod template.
func (w objectWriter) inheritMetadata(ctx context.Context) {
	objects := w.state.cluster.view().Except(w.desired.objects.All())
	for _, pod := range w.state.cluster.Pods {
		objects = append(objects, pod)
	}

	for _, live := range objects {
		updated := live.DeepCopyObject().(client.Object)
		inherit.Remove(updated)
		inherit.Add(updated, w.state.network.Spec.InheritedMetadata, updated)
		if !live.GetDeletionTimestamp().IsZero() || hasSameEntries(updated, live) {
			continue
		}

		err := w.applier.Patch(ctx, updated, client.MergeFromWithOptions(live, client.MergeFromWithOptimisticLock{}))
		if !apierrors.IsConflict(err) { // the update of the cache triggers another reconcile
			w.out.recordError(client.IgnoreNotFound(err))
		}
	}
}

func hasSameEntries(a, b metav1.Object) bool {
	return maps.Equal(a.GetLabels(), b.GetLabels()) && maps.Equal(a.GetAnnotations(), b.GetAnnotations())
}

// inheritLoadMetadata adds spec.inheritedMetadata to a new load generator. An edit of the network ends its test.
func inheritLoadMetadata(n *v1alpha1.PosNetwork, objects []resources.Object) {
	for _, o := range objects {
		inherit.Add(o, n.Spec.InheritedMetadata, o)
		if job, isJob := o.(*batchv1.Job); isJob {
			inherit.Add(&job.Spec.Template, n.Spec.InheritedMetadata, &job.Spec.Template)
		}
	}
}
