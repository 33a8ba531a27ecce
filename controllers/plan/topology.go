package plan

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lifecycle"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/controllers/state"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// existingNodes returns the nodes that have a StatefulSet. They are polled even if the genesis is lost,
// or if an error prevents all changes.
func existingNodes(s *state.Cluster) []topology.Node {
	var nodes []topology.Node
	add := func(name string, stake uint64) {
		if set := s.StatefulSets[name]; set != nil {
			if keys, ok := lifecycle.PublicKeys(set); ok {
				nodes = append(nodes, topology.Node{Name: name, Stake: stake, Keys: keys})
			}
		}
	}

	for _, v := range topology.Validators(&s.Network.Spec) {
		add(v.Name, v.Stake)
	}

	inSpec := topology.ValidatorNames(&s.Network.Spec)
	for _, name := range slices.Sorted(maps.Keys(s.StatefulSets)) {
		if !slices.Contains(inSpec, name) {
			add(name, 0)
		}
	}

	return nodes
}

// planTopology returns the topology of the spec, and of the validators that are leaving but not removed.
func planTopology(s *state.Observed, removed []string) (*topology.Topology, error) {
	g := s.Keys.Genesis
	leaving := slices.DeleteFunc(slices.Clone(s.Keys.Leaving), func(name string) bool {
		return slices.Contains(removed, name)
	})

	return topology.New(topology.Input{
		Name: s.Network.Name, Spec: &s.Network.Spec, Keys: s.Keys.PublicKeys,
		HostConfigs: resources.HostConfigs(s.Network, s.Keys.PublicKeys),
		Authority:   g.Authority, Time: g.Time, Nonce: g.Nonce, Existing: g,
		Leaving: leaving, LeavingOverrides: leavingOverrides(s),
	})
}

// leavingOverrides returns the settings that validators had before their removal from the spec. One whose pod fails
// gets those of the network instead, because no edit could correct its own. It keeps its region and its bandwidth,
// which cannot make it fail.
func leavingOverrides(s *state.Observed) map[string]v1alpha1.Validator {
	overrides := map[string]v1alpha1.Validator{}
	for _, name := range s.Keys.Leaving {
		_, hasIssue := s.PodIssues[name]
		isFailing := hasIssue && !s.AwaitsScheduler(name)

		switch set := s.Cluster.StatefulSets[name]; {
		case set == nil:
		case isFailing:
			own := resources.ReadOverrides(set)
			overrides[name] = v1alpha1.Validator{Region: own.Region, Bandwidth: own.Bandwidth}
		default:
			overrides[name] = resources.ReadOverrides(set)
		}
	}

	return overrides
}
