package simnet

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/sim"
)

// linkJitter is the longest time that a message takes in addition to its distance. Real links between regions vary about as much.
const linkJitter = 2 * time.Millisecond

// EffectiveTiming returns Timing, or else the one that the seed chooses. If the network has regions or a bandwidth at any step,
// they determine its latency, so that the seed adds only jitter.
func (o Options) EffectiveTiming() sim.Timing {
	if o.Timing != nil {
		return *o.Timing
	}

	timing := sim.TimingOf(o.Seed)
	if HasLinkSettings(o.Network, o.Test) {
		timing.Latency = linkJitter
	}

	return timing
}

// HasLinkSettings reports whether a network has regions or a bandwidth at any step of a test. Its default timing then
// differs from that of the seed.
func HasLinkSettings(n *v1alpha1.PosNetwork, t *v1alpha1.PosTest) bool {
	manifests, _ := manifest.NetworkVersions(n, t) // the run reports an invalid edit

	return slices.ContainsFunc(manifests, func(m *v1alpha1.PosNetwork) bool { return topology.HasLinkSettings(&m.Spec) })
}
