package write

import (
	"context"
	"errors"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/state"
)

// deleteEmptyChain deletes the objects that depend on the genesis, so that they are created again.
func (w *Writer) deleteEmptyChain(ctx context.Context, cluster *state.Cluster, out *state.Outcome) {
	out.Progress = append(out.Progress, "the chain has no block yet: starting again with the validators of the spec")

	// The annotation goes first, so that the next operator completes a deletion that is interrupted.
	authority := state.Find[*corev1.Secret](cluster, resources.AuthorityName(cluster.Network.Name))
	if authority != nil && authority.Annotations[v1alpha1.AnnotationGivenUp] == "" {
		givenUp := authority.DeepCopy()
		metav1.SetMetaDataAnnotation(&givenUp.ObjectMeta, v1alpha1.AnnotationGivenUp, "true")

		patch := client.MergeFromWithOptions(authority, client.MergeFromWithOptimisticLock{})
		if !out.Succeeded(w.Applier.Patch(ctx, givenUp, patch)) {
			return
		}
	}

	objects, isLast := cluster.View().EmptyChainObjects()
	if isLast {
		w.Monitor.Forget(client.ObjectKeyFromObject(cluster.Network)) // its validators had other keys
	}
	deleteAll(ctx, w.Applier, out, objects)
}

func deleteAll(ctx context.Context, applier *apply.Applier, out *state.Outcome, objects []resources.Object) {
	for _, o := range objects {
		out.Report(applier.Delete(ctx, o))
	}
}

// FinishDeletion deletes the data of a deleted network whose chain is empty, and reports data that remains. It
// returns false while objects are being deleted; their deletion triggers another reconcile.
//
// The garbage collector cannot do this: the first block may be committed while no operator runs.
func (w *Writer) FinishDeletion(ctx context.Context, name client.ObjectKey) (bool, error) {
	n := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name, UID: w.History.UID}}
	cluster, err := state.ReadCluster(ctx, w.Cache, n)
	if err != nil {
		return false, err
	}

	cleanup := w.History.Chain.AfterDeletion(cluster.View(), w.Monitor.Snapshot(name))
	if cleanup.KeepsData {
		w.Events.RecordDataRetained(ctx, cluster)
	}
	for _, o := range cleanup.Delete {
		err = errors.Join(err, w.Applier.Delete(ctx, o))
	}
	return cleanup.IsDone, err
}
