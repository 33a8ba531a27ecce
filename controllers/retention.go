package controllers

import (
	"context"
	"errors"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/apply"
)

// retainData removes a network with the policy Retain, and its StatefulSets, from the owners of its data. It changes
// nothing else, so that it also succeeds if the network is paused or invalid, or if other changes are rejected.
func (r *Reconciler) retainData(ctx context.Context, s *observedState, out *outcome) {
	data, validators := s.cluster.view().Unprotected()

	var err error
	for _, o := range data {
		err = errors.Join(err, removeOwner(ctx, r.applier, o, s.network))
	}
	out.isRetentionPending = !out.recordError(err)

	for _, validator := range validators {
		if done, err := releaseClaim(ctx, r.applier, s, validator); !out.recordError(err) || !done {
			out.isRetentionPending = true
			out.progress = append(out.progress, "retaining the volume of "+validator)
		}
	}
}

// removeOwner removes one owner reference, and cannot conflict with other changes of the object.
func removeOwner(ctx context.Context, applier *apply.Applier, o, owner client.Object) error {
	text := fmt.Appendf(nil, `{"metadata":{"ownerReferences":[{"$patch":"delete","uid":%q}]}}`, owner.GetUID())
	return client.IgnoreNotFound(applier.Patch(ctx, o, client.RawPatch(apitypes.StrategicMergePatchType, text)))
}

// finishDeletion deletes the data of a deleted network whose chain is empty, and reports data that remains. It
// returns false while objects are being deleted; their deletion triggers another reconcile.
//
// The garbage collector cannot do this: the first block may be committed while no operator runs.
func (r *Reconciler) finishDeletion(ctx context.Context, name client.ObjectKey, h *networkHistory) (bool, error) {
	n := &v1alpha1.PosNetwork{ObjectMeta: metav1.ObjectMeta{Namespace: name.Namespace, Name: name.Name, UID: h.uid}}
	cluster, err := readCluster(ctx, r.client, n)
	if err != nil {
		return false, err
	}

	cleanup := h.chain.AfterDeletion(cluster.view(), r.monitor.Snapshot(name))
	if cleanup.KeepsData {
		r.events.recordDataRetained(ctx, cluster)
	}
	for _, o := range cleanup.Delete {
		err = errors.Join(err, r.applier.Delete(ctx, o))
	}
	return cleanup.IsDone, err
}
