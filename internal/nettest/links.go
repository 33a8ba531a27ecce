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
