package nettest

import (
	"maps"
	"slices"

	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// findIgnoredRegions returns why the nodes are not as far apart as the spec says, so that no result would be true.
func (o *Observation) findIgnoredRegions() string {
	if o.Network == nil || !topology.HasRegions(&o.Network.Spec) {
		return ""
	}

	var names []string
	for _, name := range slices.Sorted(maps.Keys(o.Nodes)) {
		if s := o.Nodes[name].Status; s != nil && s.Regions == nil {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return ""
	}

	return nodestatus.ExplainIgnoredRegions(names)
}
