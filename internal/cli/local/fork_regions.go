package local

import (
	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/rpc/message"
)

// A node reports the region of each node, and a hash of those and of their round trips. It does not report the round trips.
// If the built-in ones give the same hash, the geography is known in full. Otherwise the copy gets no regions, because their
// names would stand for other delays than in the original.

// unreportedRegions explains why a copy lacks the regions of the original.
const unreportedRegions = `the copy has no regions, because a node does not report the round trips of spec.regions:
  to delay messages as the original does, copy that field and the regions of the validators from its manifest`

// copyRegions gives the validators of a copy their regions. It reports false, and changes nothing, if the original has regions
// that are not known in full.
func copyRegions(spec *v1alpha1.PosNetworkSpec, node message.Status, peers []message.Peer) (isComplete bool) {
	if node.Regions == nil || node.Regions.Hash == "" {
		return true
	}

	original := &v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: node.Name, Region: node.Regions.Own}}}
	for _, p := range peers {
		original.Validators = append(original.Validators, v1alpha1.Validator{Name: p.Name, Region: p.Region})
	}
	if topology.Regions(original).Hash() != node.Regions.Hash {
		return false
	}

	regions := map[string]string{}
	for _, v := range original.Validators {
		regions[manifestName(v.Name)] = v.Region
	}

	placed := spec.DeepCopy()
	for i, v := range placed.Validators {
		placed.Validators[i].Region = regions[v.Name]
	}
	if len(topology.CheckRegions(placed)) > 0 { // a validator has no node, or all are in one region of spec.regions
		return false
	}

	*spec = *placed
	return true
}
