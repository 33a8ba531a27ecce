package local

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// maxOwnRegions is the limit of spec.regions. Without it, the pairs of a node's report would grow with the square of its size.
const maxOwnRegions = 32

// copyBandwidths gives the validators of a copy the bandwidths that a node of the original reports. A validator that has no
// node there gets no limit. The result is validated with the manifest.
func copyBandwidths(spec *v1alpha1.PosNetworkSpec, node message.Status, peers message.Peers) {
	bitsPerSecond := map[string]uint64{manifestName(node.Name): nodestatus.BitsPerSecond(node)}
	for _, p := range peers.Peers {
		bitsPerSecond[manifestName(p.Name)] = p.BitsPerSecond
	}

	for i, v := range spec.Validators {
		spec.Validators[i].Bandwidth = topology.FormatBandwidth(bitsPerSecond[v.Name])
	}
}

// copyRegions gives the validators of a copy the distances that a node of the original applies. A validator that has no node
// there gets the region of the reporting one. The result is validated with the manifest.
func copyRegions(spec *v1alpha1.PosNetworkSpec, node message.Status, peers message.Peers) error {
	if node.Regions == nil || node.Regions.Hash == "" {
		return nil
	}

	regions := map[string]string{manifestName(node.Name): node.Regions.Own}
	for _, p := range peers.Peers {
		regions[manifestName(p.Name)] = p.Region
	}

	fallback := cmp.Or(node.Regions.Own, topology.BuiltInRegions[0]) // a leaving node can have lost its region
	isUsed := map[string]bool{}
	for i, v := range spec.Validators {
		spec.Validators[i].Region = cmp.Or(regions[v.Name], fallback)
		isUsed[spec.Validators[i].Region] = true
	}

	if limit := len(topology.BuiltInRegions) + maxOwnRegions; len(isUsed) > limit {
		return fmt.Errorf("the node reports %d regions, but a network has at most %d: fork from another node", len(isUsed), limit)
	}

	applied := map[[2]string]time.Duration{} // a pair that is missing has no delay
	for _, r := range peers.RoundTrips {
		applied[[2]string{r.From, r.To}] = r.Time
	}
	spec.Regions = ownRegions(slices.Sorted(maps.Keys(isUsed)), applied)

	return nil
}

// ownRegions returns the entries of spec.regions for some regions in order. They omit what is built in.
func ownRegions(names []string, roundTrips map[[2]string]time.Duration) (entries []v1alpha1.Region) {
	for i, name := range names {
		entry := v1alpha1.Region{Name: name, RoundTrips: map[string]v1alpha1.RoundTrip{}}

		for _, other := range names[i:] {
			var roundTrip v1alpha1.RoundTrip
			roundTrip.Duration.Duration = roundTrips[[2]string{name, other}]

			if usual, exists := topology.DefaultRoundTrip(name, other); !exists || usual != roundTrip.Duration.Duration {
				entry.RoundTrips[other] = roundTrip
			}
		}

		if len(entry.RoundTrips) > 0 || !slices.Contains(topology.BuiltInRegions, name) {
			entries = append(entries, entry)
		}
	}

	return entries
}
