//go:build unix

package supervisor_test

import (
	"maps"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/config"
)

// wantRegions checks the file of each node, and what the supervisor expects the node to report.
// If the two differ, a command waits forever, or returns before its edit has arrived.
func (n *network) wantRegions(want map[string]string) {
	n.t.Helper()

	current := n.State()
	for _, node := range current.Nodes {
		file, err := config.Open(n.path(node.Name, state.NodeConfigFile))
		n.must(err)
		inFile, err := file.ReadRegions()
		n.must(err)

		if !maps.Equal(inFile.Nodes, want) {
			n.t.Errorf("%s reads the regions %v, want %v", node.Name, inFile.Nodes, want)
		}
		if hash := inFile.Hash(); node.RegionsHash != hash || current.Regions.Hash() != hash {
			n.t.Errorf("%s reads regions with the hash %q, but a wait expects %q, and the status %q",
				node.Name, hash, node.RegionsHash, current.Regions.Hash())
		}
	}
}

func TestRegionsReachTheNodesWithoutRestart(t *testing.T) {
	n := startNetwork(t)
	place := func(a, b string) {
		n.edit(func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Region, s.Validators[1].Region = a, b })
	}

	place("europe", "japan")
	n.wantRegions(map[string]string{"a": "europe", "b": "japan"})

	place("brazil", "japan")
	n.wantRegions(map[string]string{"a": "brazil", "b": "japan"})

	place("", "")
	n.wantRegions(nil)

	for _, p := range n.State().Processes {
		if p.History.Instance != "1" {
			t.Errorf("%s was started %s times", p.Name, p.History.Instance)
		}
	}
}
