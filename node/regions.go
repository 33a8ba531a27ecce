package node

import (
	"time"

	"github.com/posnet/posnet/node/config"
)

// regionsReader returns a function that reads the regions. An invalid file changes nothing, and is logged once.
func regionsReader(o Options) func() config.Regions {
	var regions config.Regions
	logError := logEachErrorOnce(o.Logger, "ignoring the invalid file of regions")

	return func() config.Regions {
		if o.ConfigFile == nil {
			return regions
		}

		if read, err := o.ConfigFile.ReadRegions(); err != nil {
			logError(err)
		} else {
			regions = read
		}
		return regions
	}
}

// applyRegions delays the messages first, so that the status never reports regions that are not in effect.
func (n *Node) applyRegions(self string, regions config.Regions) {
	n.mesh.SetDistances(func(peer string) time.Duration { return regions.Delay(self, peer) })
	n.engine.SetRegions(regions)
}
