package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/statustext"
	"github.com/posnet/posnet/controllers/nodemonitor"
	"github.com/posnet/posnet/controllers/resources"
)

// annotationCreatedFor of a Secret is the UID of the network for which its keys were generated. A Secret with
// another UID was retained or restored, so its chain may have blocks.
const annotationCreatedFor = "posnet.dev/created-for"

func isCreatedFor(secret client.Object, n *v1alpha1.PosNetwork) bool {
	if uid, ok := secret.GetAnnotations()[annotationCreatedFor]; ok {
		return uid == string(n.UID)
	}
	return metav1.IsControlledBy(secret, n)
}

// data returns the objects to which spec.storage.whenDeleted applies: volume claims, keys and genesis.
func (s *clusterState) data(network string) []client.Object {
	objects := s.except(nil)
	slices.SortFunc(objects, compareNames)

	return slices.DeleteFunc(objects, func(o client.Object) bool {
		switch o.(type) {
		case *corev1.Secret, *corev1.PersistentVolumeClaim:
			return false
		case *corev1.ConfigMap:
			return o.GetName() != resources.GenesisName(network)
		}
		return true
	})
}

// retainData removes a network with the policy Retain, and its StatefulSets, from the owners of its data. It changes
// nothing else, so that it also succeeds if the network is paused or invalid, or if other changes are rejected.
func (r *Reconciler) retainData(ctx context.Context, s *observedState) {
	n := s.network
	if n.Spec.Storage.WhenDeleted == v1alpha1.DeleteVolumes {
		return
	}

	var err error
	for _, o := range s.cluster.data(n.Name) {
		if metav1.IsControlledBy(o, n) {
			err = errors.Join(err, r.removeOwner(ctx, o, n))
		}
	}
	s.isRetentionPending = !s.recordError(err)

	for _, validator := range slices.Sorted(maps.Keys(s.cluster.StatefulSets)) {
		set := s.cluster.StatefulSets[validator]
		if len(set.Spec.VolumeClaimTemplates) == 0 || !metav1.IsControlledBy(set, n) {
			continue
		}

		if done, err := r.releaseClaim(ctx, s, validator); !s.recordError(err) || !done {
			s.isRetentionPending = true
			s.progress = append(s.progress, "retaining the volume of "+validator)
		}
	}
}

// removeOwner removes one owner reference, and cannot conflict with other changes of the object.
func (r *Reconciler) removeOwner(ctx context.Context, o, owner client.Object) error {
	text := fmt.Appendf(nil, `{"metadata":{"ownerReferences":[{"$patch":"delete","uid":%q}]}}`, owner.GetUID())
	return client.IgnoreNotFound(r.applier.Patch(ctx, o, client.RawPatch(apitypes.StrategicMergePatchType, text)))
}

// isChainEmpty reports whether the chain is known to have no block. Polls cannot show this, because a quorum may
// commit a block right after one.
func (s *observedState) isChainEmpty(started *startedValidators) bool {
	if s.keys.HasBlocks || s.keys.Genesis == nil && len(s.cluster.Claims) > 0 {
		return false
	}

	for _, o := range s.cluster.data(s.network.Name) {
		switch o := o.(type) {
		case *corev1.Secret:
			if !isCreatedFor(o, s.network) {
				return false
			}
		case *corev1.ConfigMap:
			if s.keys.Genesis == nil {
				return false
			}
		}
	}
	return !started.isQuorum()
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
	data := cluster.data(n.Name)

	h.started.recordPods(cluster)
	if h.started.isQuorum() || hasBlocks(r.monitor.Snapshot(name)) {
		h.isChainEmpty = false
	}
	for _, set := range cluster.StatefulSets {
		if !metav1.IsControlledBy(set, n) { // it was orphaned, and its node continues
			h.isChainEmpty = false
		}
	}
	for _, o := range data {
		if _, isSecret := o.(*corev1.Secret); isSecret && !isCreatedFor(o, n) { // a backup is being restored
			h.isChainEmpty = false
		}
	}
	if !h.isChainEmpty {
		r.recordDataRetained(ctx, n, data)
		return true, nil
	}
	if len(cluster.StatefulSets) > 0 {
		return false, nil
	}

	data = slices.DeleteFunc(data, isDeletedClaim) // a new network waits for them, and reports that
	for _, o := range data {
		err = errors.Join(err, r.applier.Delete(ctx, o))
	}
	return len(data) == 0, err
}

func isDeletedClaim(o client.Object) bool {
	_, isClaim := o.(*corev1.PersistentVolumeClaim)
	return isClaim && o.GetDeletionTimestamp() != nil
}

// hasBlocks reports whether a node had a block at a poll, which may be nil.
func hasBlocks(poll *nodemonitor.Snapshot) bool {
	return poll != nil && slices.ContainsFunc(poll.Nodes, func(n nodemonitor.Node) bool {
		return n.Status != nil && n.Status.Height > 0
	})
}

// recordDataRetained reports the data of a deleted network that the garbage collector does not delete.
func (r *Reconciler) recordDataRetained(ctx context.Context, n *v1alpha1.PosNetwork, data []client.Object) {
	retained := sets.New[string]()
	required := sets.New(resources.AuthorityName(n.Name))
	for _, o := range data {
		if metav1.GetControllerOf(o) == nil && o.GetDeletionTimestamp() == nil {
			retained.Insert(o.GetName())
		}
		if validator := o.GetLabels()[resources.LabelValidator]; validator != "" {
			required.Insert(resources.KeysName(n.Name, validator), resources.ClaimName(n.Name, validator))
		}
	}

	switch command := statustext.DeleteRetainedCommand(n.Namespace, n.Name); {
	case retained.IsSuperset(required):
		r.recordEvent(ctx, n, "", corev1.EventTypeNormal, eventDataRetained,
			"the volumes, keys and genesis of the deleted network are retained: "+
				"a network with the same name continues its chain. To delete them, run: %s", command)
	case len(retained) > 0:
		r.recordEvent(ctx, n, "", corev1.EventTypeWarning, eventDataRetained,
			"only a part of the deleted network is retained. To delete it, run: %s. Missing: %s",
			command, strings.Join(sets.List(required.Difference(retained)), ", "))
	}
}
