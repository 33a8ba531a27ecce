package endpoint

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/types"
)

func TestFallbackInAProject(t *testing.T) {
	design, err := topologytest.Sample("single")
	if err != nil {
		t.Fatal(err)
	}
	n := inprocess.Start(t, design, 0)

	other := *n.Genesis
	other.Time++
	genesisPath := filepath.Join(admin.DefaultDir, other.Name, state.GenesisFile)

	for name, tt := range map[string]struct {
		path      string
		content   []byte
		isRefused bool
	}{
		"no project":           {path: "notes.txt"},
		"a manifest":           {path: admin.DefaultManifest, isRefused: true},
		"a stopped network":    {path: genesisPath, content: other.Encode(), isRefused: true},
		"the network it finds": {path: genesisPath, content: n.Genesis.Encode()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			if err := errors.Join(os.MkdirAll(filepath.Dir(tt.path), 0o700), os.WriteFile(tt.path, tt.content, 0o600)); err != nil {
				t.Fatal(err)
			}

			var flags Flags
			flags.AddFlags(&cobra.Command{})
			if url, err := flags.resolve(t.Context()); err != nil || url != client.DefaultURL {
				t.Fatalf("got %s, %v", url, err)
			}

			// A test must not use the default port, so the node has another one.
			c := &Connection{URL: n.Nodes[0].Addresses().API, endpoint: &flags, dialer: failover.New(client.Dial, types.Hash{})}
			err := c.dialNetwork(t.Context())
			if err == nil {
				c.Client.Close()
			}
			if errors.As(err, new(unwantedNetworkError)) != tt.isRefused || (err != nil) != tt.isRefused {
				t.Errorf("got %v", err)
			}
		})
	}
}
