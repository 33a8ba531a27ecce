package lifecycle

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/manifest/containers"
)

// withClaimTemplates returns the validators whose StatefulSets are from release 8bc7d42.
func (c Cluster) withClaimTemplates() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.StatefulSets)), func(name string) bool {
		set := c.StatefulSets[name]
		return len(set.Spec.VolumeClaimTemplates) == 0 || !metav1.IsControlledBy(set, c.Network)
	})
}

// StatefulSetsToReplace returns the validators whose StatefulSets must be deleted, or a conditions.Issue if one of them
// must not restart. cannotRestart returns converge.Validator.CannotRestart.
//
// Those of release 8bc7d42 cannot be updated, because their volumeClaimTemplates are immutable. All are replaced at
// once, because their nodes cannot connect to later ones.
func (c Cluster) StatefulSetsToReplace(cannotRestart func(validator string) string) ([]string, error) {
	validators := c.withClaimTemplates()
	for _, name := range validators {
		set := c.StatefulSets[name]
		if remedy := cmp.Or(cannotRestart(name), replacementBlocker(&c.Network.Spec, set)); remedy != "" {
			return nil, conditions.Issue{Reason: conditions.ReasonRolloutBlocked, Message: fmt.Sprintf(
				"StatefulSet %s is from posnet's first release, so all nodes must restart at once with a new image: %s", set.Name, remedy)}
		}
	}
	return validators, nil
}

// replacementBlocker returns what the user must do before a StatefulSet is replaced; empty: nothing.
func replacementBlocker(spec *v1alpha1.PosNetworkSpec, set *appsv1.StatefulSet) string {
	switch {
	case spec.Image == containers.NodeImage(&set.Spec.Template.Spec):
		return "remove or update spec.image"
	case !spec.Hibernate && !ptr.Deref(spec.Disruption.AllowQuorumLoss, false):
		return "set spec.disruption.allowQuorumLoss to true"
	}
	return ""
}

// ReleaseStep is a step that removes a StatefulSet from the owners of its volume claim.
type ReleaseStep int

// The steps, in their order.
const (
	SetRetainPolicy ReleaseStep = iota
	AwaitController             // until it has seen the policy, it could make the StatefulSet the owner again
	RemoveOwner                 // the controller does not release the claim of a StatefulSet without a pod
)

// NextReleaseStep returns the step that is due for a StatefulSet.
func NextReleaseStep(set *appsv1.StatefulSet) ReleaseStep {
	policy := set.Spec.PersistentVolumeClaimRetentionPolicy
	switch {
	case policy != nil && policy.WhenDeleted != appsv1.RetainPersistentVolumeClaimRetentionPolicyType:
		return SetRetainPolicy
	case set.Status.ObservedGeneration < set.Generation:
		return AwaitController
	}
	return RemoveOwner
}
