package lifecycle

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/node/types"
)

// HasHadGenesis reports whether a missing genesis is lost, so that no new one may be created.
func (c Cluster) HasHadGenesis() bool {
	for _, claim := range c.Claims {
		if claim.DeletionTimestamp.IsZero() {
			return true
		}
	}
	return len(c.StatefulSets) > 0
}

// Predecessor returns an object of an earlier network that keeps the nodes of a new one from starting. leftovers are
// the objects that the garbage collector deletes with that network.
func (c Cluster) Predecessor(leftovers []resources.Object) (o resources.Object, exists bool) {
	objects := slices.Clone(leftovers)
	for _, claim := range c.Claims {
		if isDeletedClaim(claim) {
			objects = append(objects, claim)
		}
	}

	objects = slices.DeleteFunc(objects, func(o resources.Object) bool {
		return !dependsOnGenesis(o) || !hasExpectedName(c.Network.Name, o)
	})
	if len(objects) == 0 {
		return nil, false
	}
	return slices.MinFunc(objects, compareNames), true
}

// AllRunOtherGenesis reports whether all StatefulSets were made for another network id. The genesis is then from the
// backup of an earlier network.
func (c Cluster) AllRunOtherGenesis(id types.Hash) bool {
	for _, set := range c.StatefulSets {
		if !isForOtherGenesis(set, id) || !metav1.IsControlledBy(set, c.Network) {
			return false
		}
	}
	return len(c.StatefulSets) > 0
}

// AnyRunsOtherGenesis reports whether a StatefulSet was made for another network id.
func (c Cluster) AnyRunsOtherGenesis(id types.Hash) bool {
	for _, set := range c.StatefulSets {
		if isForOtherGenesis(set, id) {
			return true
		}
	}
	return false
}

func isForOtherGenesis(set metav1.Object, id types.Hash) bool {
	made := set.GetAnnotations()[v1alpha1.AnnotationNetworkID]
	return made != "" && made != id.String()
}
