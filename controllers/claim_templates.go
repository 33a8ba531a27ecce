package controllers

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/apply"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
)

// replaceClaimTemplates deletes the StatefulSets of release 8bc7d42 and keeps their volumes, so that they are
// created again. It reports whether one still exists.
func (w objectWriter) replaceClaimTemplates(ctx context.Context) bool {
	validators, blocker := w.state.cluster.view().StatefulSetsToReplace(w.state.cannotRestart)
	if !w.out.recordError(blocker) {
		return true
	}
	if len(validators) == 0 {
		return false
	}

	w.out.progress = append(w.out.progress, "replacing the StatefulSets of "+strings.Join(validators, ", "))
	for _, name := range validators {
		w.out.recordError(w.deleteWithoutClaim(ctx, name))
	}
	return true
}

// releaseClaim removes the StatefulSet of a validator from the owners of its volume claim, and reports whether
// that is complete. Each call takes one step.
func releaseClaim(ctx context.Context, applier *apply.Applier, s *observedState, validator string) (bool, error) {
	set := s.cluster.StatefulSets[validator]
	switch lifecycle.NextReleaseStep(set) {
	case lifecycle.SetRetainPolicy:
		const retain = `{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain"}}}`
		return false, applier.Patch(ctx, set, client.RawPatch(apitypes.MergePatchType, []byte(retain)))
	case lifecycle.AwaitController:
		return false, nil
	}

	claim := &corev1.PersistentVolumeClaim{}
	claim.Namespace = set.Namespace
	claim.Name = resources.ClaimName(s.network.Name, validator)
	err := removeOwner(ctx, applier, claim, set)
	return err == nil, err
}

// deleteWithoutClaim deletes the StatefulSet of a validator once it does not own the volume claim.
func (w objectWriter) deleteWithoutClaim(ctx context.Context, validator string) error {
	if done, err := releaseClaim(ctx, w.applier, w.state, validator); !done {
		return err
	}

	w.events.record(ctx, w.state.network, validator, corev1.EventTypeNormal, eventChainPaused,
		"restarting %s together with all other nodes of posnet's first release", validator)
	return w.applier.Delete(ctx, w.state.cluster.StatefulSets[validator])
}
