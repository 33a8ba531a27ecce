package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/rpc/message"
)

// appliedRegions describes the regions by which the links of this node delay its messages. The value never changes.
type appliedRegions struct {
	status           message.Regions
	longestRoundTrip time.Duration
	byNode           map[string]string // the region of each node, by its name
	roundTrips       []message.RoundTrip
}

// SetRegions records which regions the links apply. The engine itself delays nothing.
func (e *Engine) SetRegions(regions config.Regions) {
	status := message.Regions{Own: regions.Nodes[e.options.Config.Name], Hash: regions.Hash()}
	applied := &appliedRegions{status: status, longestRoundTrip: regions.LongestRoundTrip(), byNode: regions.Nodes}

	for _, from := range slices.Sorted(maps.Keys(regions.RoundTrips)) {
		others := regions.RoundTrips[from]
		for _, to := range slices.Sorted(maps.Keys(others)) {
			applied.roundTrips = append(applied.roundTrips, message.RoundTrip{From: from, To: to, Time: time.Duration(others[to])})
		}
	}

	e.regions.Store(applied)
}

// RoundTrips returns those that the links apply. The caller must not change them.
func (b *Backend) RoundTrips() []message.RoundTrip { return b.engine.regions.Load().roundTrips }

// longestRoundTrip is 0 without regions. Any goroutine may call it.
func (e *Engine) longestRoundTrip() time.Duration { return e.regions.Load().longestRoundTrip }
