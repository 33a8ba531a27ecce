package node

import (
	"time"

	"github.com/posnet/posnet/node/config"
)

// fileReader returns a function that reads an optional file. An invalid file changes nothing, and is logged once.
func fileReader[T any](o Options, subject string, read func(*config.File) (T, error)) func() T {
	var content T
	logError := logEachErrorOnce(o.Logger, "ignoring the invalid file of "+subject)

	return func() T {
		if o.ConfigFile == nil {
			return content
		}

		if current, err := read(o.ConfigFile); err != nil {
			logError(err)
		} else {
			content = current
		}
		return content
	}
}

// applyRegions delays the messages first, so that the status never reports regions that are not in effect.
func (n *Node) applyRegions(self string, regions config.Regions) {
	n.mesh.SetDistances(func(peer string) time.Duration { return regions.Delay(self, peer) })
	n.engine.SetRegions(regions)
}

// applyBandwidths limits the links first, for the same reason.
func (n *Node) applyBandwidths(self string, bandwidths config.Bandwidths) {
	if limit, isLimited := bandwidths.BitsPerSecond[self]; isLimited {
		n.mesh.SetBandwidth(limit)
	} else {
		n.mesh.RemoveBandwidth()
	}
	n.engine.SetBandwidths(bandwidths, n.mesh.Uplink)
}
