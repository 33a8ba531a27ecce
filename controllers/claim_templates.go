package controllers

import (
	"context"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	apitypes "k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/conditions"
	"github.com/posnet/posnet/controllers/resources"
)

// replaceClaimTemplates deletes the StatefulSets of release 8bc7d42 and keeps their volumes, so that they are
// created again. It reports whether one still exists.
//
// They cannot be updated, because their volumeClaimTemplates are immutable. All are replaced at once, because
// their nodes cannot connect to later ones.
func (r *Reconciler) replaceClaimTemplates(ctx context.Context, s *observedState) bool {
	var validators []string
	for _, name := range slices.Sorted(maps.Keys(s.cluster.StatefulSets)) {
		set := s.cluster.StatefulSets[name]
		if len(set.Spec.VolumeClaimTemplates) == 0 || !metav1.IsControlledBy(set, s.network) {
			continue
		}

		remedy := replacementBlocker(&s.network.Spec, set)
		if reason := s.cannotRestart(name); reason != "" {
			remedy = reason
		}
		if remedy != "" {
			s.blockers = append(s.blockers, *newIssue(conditions.ReasonRolloutBlocked,
				"StatefulSet %s is from release 8bc7d42, so all nodes must restart at once with a new image: %s",
				set.Name, remedy))
			return true
		}
		validators = append(validators, name)
	}
	if len(validators) == 0 {
		return false
	}

	s.progress = append(s.progress, "replacing the StatefulSets of "+strings.Join(validators, ", "))
	for _, name := range validators {
		s.recordError(r.deleteWithoutClaim(ctx, s, name))
	}
	return true
}

// replacementBlocker returns what the user must do before a StatefulSet is replaced; empty: nothing.
func replacementBlocker(spec *v1alpha1.PosNetworkSpec, set *appsv1.StatefulSet) string {
	switch {
	case spec.Image == set.Spec.Template.Spec.Containers[0].Image:
		return "remove or update spec.image"
	case !spec.Hibernate && !ptr.Deref(spec.Disruption.AllowQuorumLoss, false):
		return "set spec.disruption.allowQuorumLoss to true"
	}
	return ""
}

// releaseClaim removes the StatefulSet of a validator from the owners of its volume claim, and reports whether
// that is complete. Each call takes one step.
func (r *Reconciler) releaseClaim(ctx context.Context, s *observedState, validator string) (bool, error) {
	set := s.cluster.StatefulSets[validator]
	policy := set.Spec.PersistentVolumeClaimRetentionPolicy
	if policy != nil && policy.WhenDeleted != appsv1.RetainPersistentVolumeClaimRetentionPolicyType {
		const retain = `{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain"}}}`
		return false, r.applier.Patch(ctx, set, client.RawPatch(apitypes.MergePatchType, []byte(retain)))
	}
	if set.Status.ObservedGeneration < set.Generation {
		return false, nil // its controller could make it the owner again
	}

	// The controller does not release the claim of a StatefulSet without a pod.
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

	r.recordEvent(ctx, s.network, validator, corev1.EventTypeNormal, eventChainPaused,
		"restarting %s together with all other nodes of release 8bc7d42", validator)
	return r.applier.Delete(ctx, s.cluster.StatefulSets[validator])
}
