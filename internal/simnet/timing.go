package simnet

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/sim"
)

// regionJitter is the longest time that a message takes in addition to its distance. Real links between regions vary about as much.
const regionJitter = 2 * time.Millisecond

// EffectiveTiming returns Timing, or else the one that the seed chooses. If the network has regions at any step, they
// determine its latency, so that the seed adds only jitter.
func (o Options) EffectiveTiming() sim.Timing {
	if o.Timing != nil {
		return *o.Timing
	}

	timing := sim.TimingOf(o.Seed)
	if HasRegions(o.Network, o.Test) {
		timing.Latency = regionJitter
	}

	return timing
}

// HasRegions reports whether a network has regions at any step of a test. Its default timing then differs from that of the seed.
func HasRegions(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) bool {
	manifests, _ := manifest.NetworkVersions(n, t) // the run reports an invalid edit

	return slices.ContainsFunc(manifests, func(m *v1alpha1.PosNetwork) bool { return topology.HasRegions(&m.Spec) })
}
