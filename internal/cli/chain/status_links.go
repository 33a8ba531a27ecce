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
	"github.com/posnet/posnet/node/rpc/message"
)

// maxRegionBytes keeps a node from widening the table. The names in a manifest are shorter.
const maxRegionBytes = 32

func (r *report) hasRegions() bool { return r.Status.Regions != nil && r.Status.Regions.Hash != "" }

func (r *report) hasBandwidths() bool {
	return r.Status.Bandwidth != nil && r.Status.Bandwidth.Hash != ""
}

// nameHeader returns the titles of nameCells.
func (r *report) nameHeader() string {
	header := "VALIDATOR"
	if r.hasRegions() {
		header += "\tREGION\tROUND TRIP"
	}
	if r.hasBandwidths() {
		header += "\tBANDWIDTH"
	}

	return header
}

// nameCells returns the cell of a node's name. If the network has regions, its region and its round trip to the
// reporting node follow. If the network has bandwidths, so does that of the node.
func (r *report) nameCells(name, region string, bitsPerSecond uint64) string {
	cells := name
	if r.hasRegions() {
		roundTrip := "-"
		if name != r.Status.Name {
			roundTrip = r.roundTripTo(region).String()
		}
		cells += "\t" + cmp.Or(printable.Line(region, maxRegionBytes), "-") + "\t" + roundTrip
	}
	if r.hasBandwidths() {
		cells += "\t" + cmp.Or(string(topology.FormatBandwidth(bitsPerSecond)), "-")
	}

	return cells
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

// checkLinks takes the nodes of a local network whose programs do not know regions or bandwidths. They are an error if the
// network uses that setting. Only its manifest shows that, because all nodes may have such a program.
func checkLinks(n *admin.Network, unaware map[string]*message.Status) error {
	if len(unaware) == 0 {
		return nil
	}

	m, err := manifest.Load(filepath.Join(n.Dir, state.ManifestFile))
	switch {
	case errors.Is(err, fs.ErrNotExist): // a reset has just deleted it
		return nil
	case err != nil:
		return fmt.Errorf("cannot check the regions and bandwidths: %w", err)
	}

	if ignored, isFound := topology.LinksOf(&m.Spec).Hashes().FindIgnored(unaware); isFound {
		return ignored
	}
	return nil
}
