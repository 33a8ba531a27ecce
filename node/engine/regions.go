package engine

import (
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// appliedRegions are the regions by which the links of this node delay its messages. The value never changes.
type appliedRegions struct {
	config.Regions
	status message.Regions
}

// SetRegions records which regions the links apply. The engine itself delays nothing.
func (e *Engine) SetRegions(regions config.Regions) {
	status := message.Regions{Own: regions.Nodes[e.options.Config.Name], Hash: regions.Hash()}

	e.regions.Store(&appliedRegions{Regions: regions, status: status})
}
