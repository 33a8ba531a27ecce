package chain

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// maxRegionBytes keeps a node from widening the table. The names in a manifest are shorter.
const maxRegionBytes = 32

func (r *report) hasRegions() bool { return r.Status.Regions != nil && r.Status.Regions.Hash != "" }

// nameHeader returns the titles of nameCells.
func (r *report) nameHeader() string {
	if !r.hasRegions() {
		return "VALIDATOR"
	}
	return "VALIDATOR\tREGION\tROUND TRIP"
}

// nameCells returns the cell of a node's name. If the network has regions, its region and its round trip to the
// reporting node follow.
func (r *report) nameCells(name, region string) string {
	if !r.hasRegions() {
		return name
	}

	roundTrip := "-"
	if name != r.Status.Name {
		roundTrip = r.roundTripTo(region).String()
	}

	return name + "\t" + cmp.Or(printable.Line(region, maxRegionBytes), "-") + "\t" + roundTrip
}

// roundTripTo returns that between the reporting node and a region. A pair that is not listed has no delay.
func (r *report) roundTripTo(region string) time.Duration {
	own := r.ownRegion()
	for _, pair := range r.RoundTrips {
		if pair.From == min(own, region) && pair.To == max(own, region) {
			return pair.Time
		}
	}

	return 0
}

func (r *report) ownRegion() string {
	if r.Status.Regions == nil {
		return ""
	}
	return r.Status.Regions.Own
}

// checkRegions takes the nodes of a local network whose programs do not know regions. They are an error if the network has
// regions. Only its manifest shows that, because all nodes may have such a program.
func checkRegions(n *admin.Network, unaware []string) error {
	if len(unaware) == 0 {
		return nil
	}

	m, err := manifest.Load(filepath.Join(n.Dir, state.ManifestFile))
	switch {
	case errors.Is(err, fs.ErrNotExist): // a reset has just deleted it
		return nil
	case err != nil:
		return fmt.Errorf("cannot check the regions: %w", err)
	case topology.HasRegions(&m.Spec):
		return errors.New(nodestatus.ExplainIgnoredRegions(unaware))
	}
	return nil
}
