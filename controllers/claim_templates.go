package controllers

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
)

// replaceClaimTemplates deletes the StatefulSets of release 8bc7d42 and keeps their volumes, so that they are
// created again. It reports whether one still exists.
func (r *Reconciler) replaceClaimTemplates(ctx context.Context, s *observedState, out *outcome) bool {
	validators, blocker := s.cluster.view().StatefulSetsToReplace(s.cannotRestart)
	if !out.recordError(blocker) {
		return true
	}
	if len(validators) == 0 {
		return false
	}

	out.progress = append(out.progress, "replacing the StatefulSets of "+strings.Join(validators, ", "))
	for _, name := range validators {
		out.recordError(r.deleteWithoutClaim(ctx, s, name))
	}
	return true
}

// releaseClaim removes the StatefulSet of a validator from the owners of its volume claim, and reports whether
// that is complete. Each call takes one step.
func (r *Reconciler) releaseClaim(ctx context.Context, s *observedState, validator string) (bool, error) {
	set := s.cluster.StatefulSets[validator]
	switch lifecycle.NextReleaseStep(set) {
	case lifecycle.SetRetainPolicy:
		const retain = `{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain"}}}`
		return false, r.applier.Patch(ctx, set, client.RawPatch(apitypes.MergePatchType, []byte(retain)))
	case lifecycle.AwaitController:
		return false, nil
	}

	claim := &corev1.PersistentVolumeClaim{}
	claim.Namespace = set.Namespace
	claim.Name = resources.ClaimName(s.network.Name, validator)
	err := r.removeOwner(ctx, claim, set)
	return err == nil, err
}

// deleteWithoutClaim deletes the StatefulSet of a validator once it does not own the volume claim.
func (r *Reconciler) deleteWithoutClaim(ctx context.Context, s *observedState, validator string) error {
	if done, err := r.releaseClaim(ctx, s, validator); !done {
		return err
	}

	r.events.record(ctx, s.network, validator, corev1.EventTypeNormal, eventChainPaused,
		"restarting %s together with all other nodes of posnet's first release", validator)
	return r.applier.Delete(ctx, s.cluster.StatefulSets[validator])
}
