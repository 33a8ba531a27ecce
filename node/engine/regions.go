package engine

import (
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// appliedRegions describes the regions by which the links of this node delay its messages. The value never changes.
type appliedRegions struct {
	status           message.Regions
	longestRoundTrip time.Duration
	byNode           map[string]string // the region of each node, by its name
}

// SetRegions records which regions the links apply. The engine itself delays nothing.
func (e *Engine) SetRegions(regions config.Regions) {
	status := message.Regions{Own: regions.Nodes[e.options.Config.Name], Hash: regions.Hash()}

	e.regions.Store(&appliedRegions{status: status, longestRoundTrip: regions.LongestRoundTrip(), byNode: regions.Nodes})
}

// longestRoundTrip is 0 without regions. Any goroutine may call it.
func (e *Engine) longestRoundTrip() time.Duration { return e.regions.Load().longestRoundTrip }
