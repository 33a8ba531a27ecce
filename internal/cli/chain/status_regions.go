package chain

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/health/nodestatus"
)

// maxRegionBytes keeps a node from widening the table. The names in a manifest are shorter.
const maxRegionBytes = 32

// withRegion returns the cell of a name. If the network has regions, the cell of the region follows.
func (r *report) withRegion(name, region string) string {
	if r.Status.Regions == nil || r.Status.Regions.Hash == "" {
		return name
	}

	return name + "\t" + cmp.Or(printable.Line(region, maxRegionBytes), "-")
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
