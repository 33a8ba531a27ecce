//go:build unix

package supervisor_test

import (
	"maps"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
)

// wantLinks checks the files of each node, and what the supervisor expects the node to report.
// If the two differ, a command waits forever, or returns before its edit has arrived.
func (n *network) wantLinks(regions map[string]string, bitsPerSecond map[string]uint64) {
	n.t.Helper()

	current := n.State()
	for _, node := range current.Nodes {
		file, err := config.Open(n.path(node.Name, state.NodeConfigFile))
		n.must(err)

		var read topology.Links
		read.Regions, err = file.ReadRegions()
		n.must(err)
		read.Bandwidths, err = file.ReadBandwidths()
		n.must(err)

		if !maps.Equal(read.Regions.Nodes, regions) || !maps.Equal(read.Bandwidths.BitsPerSecond, bitsPerSecond) {
			n.t.Errorf("%s reads %v, want the regions %v and the bandwidths %v", node.Name, read, regions, bitsPerSecond)
		}
		if hashes := read.Hashes(); node.LinkHashes != hashes || current.Links.Hashes() != hashes {
			n.t.Errorf("%s reads files with the hashes %q, but a wait expects %q, and the status %q",
				node.Name, hashes, node.LinkHashes, current.Links.Hashes())
		}
	}
}

func TestLinksReachTheNodesWithoutRestart(t *testing.T) {
	n := startNetwork(t)
	place := func(a, b string) {
		n.edit(func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Region, s.Validators[1].Region = a, b })
	}
	limit := func(b v1alpha1.Bandwidth) {
		n.edit(func(s *v1alpha1.PosNetworkSpec) { s.Validators[1].Bandwidth = b })
	}

	place("europe", "japan")
	n.wantLinks(map[string]string{"a": "europe", "b": "japan"}, nil)

	place("brazil", "japan")
	limit("20Mbit")
	n.wantLinks(map[string]string{"a": "brazil", "b": "japan"}, map[string]uint64{"b": 20e6})

	place("", "")
	n.wantLinks(nil, map[string]uint64{"b": 20e6})

	limit("")
	n.wantLinks(nil, nil)

	for _, p := range n.State().Processes {
		if p.History.Instance != "1" {
			t.Errorf("%s was started %s times", p.Name, p.History.Instance)
		}
	}
}
