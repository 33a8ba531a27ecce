package nettest

import (
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/nodestatus"
	"github.com/posnet/posnet/node/rpc/message"
)

// findIgnoredLinks returns why the nodes lack the distances or the bandwidths of the spec, so that no result would be true.
func (o *Observation) findIgnoredLinks() string {
	unaware := map[string]*message.Status{}
	for name, node := range o.Nodes {
		if node.Status != nil && !nodestatus.KnowsLinkSettings(node.Status) {
			unaware[name] = node.Status
		}
	}
	if o.Network == nil || len(unaware) == 0 {
		return ""
	}

	if ignored, isFound := topology.LinksOf(&o.Network.Spec).Hashes().FindIgnored(unaware); isFound {
		return ignored.Error()
	}
	return ""
}

// plannedBandwidths returns the bits per second of each validator that has a limit.
func (o *Observation) plannedBandwidths() map[string]uint64 {
	return topology.LinksOf(&o.Network.Spec).Bandwidths.BitsPerSecond
}

// findOldBandwidth returns which node has yet to apply an edit of its bandwidth. Until then, a step would measure the old one.
func (o *Observation) findOldBandwidth() string {
	limits := o.plannedBandwidths()
	for _, name := range topology.ValidatorNames(&o.Network.Spec) {
		if s := o.Nodes[name].Status; s != nil && nodestatus.BitsPerSecond(*s) != limits[name] {
			return name + " does not apply its new bandwidth"
		}
	}
	return ""
}
