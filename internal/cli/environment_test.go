package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
)

func TestCommandsSpareAnotherNetworkThanTheEnvironments(t *testing.T) {
	named := startClassroom(t)
	dir := isolate(t)
	t.Setenv("POSNET_URL", named.Nodes[0].Addresses().API)

	own := *named.Genesis
	own.Time++

	stored, err := state.Open(dir, own.Name)
	must(t, err)
	stored.Close()
	must(t, os.WriteFile(filepath.Join(dir, own.Name, state.GenesisFile), own.Encode(), 0o600))

	// With the invalid port, up would fail instead of running a network.
	must(t, os.WriteFile(admin.DefaultManifest, fmt.Appendf(nil, `{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork,
  metadata: {name: %s}, spec: {validators: [{name: alice, stake: 1}]}}`, own.Name), 0o600))
	const up = "up --reset --api-port=-1"

	for _, line := range []string{"reset", "revert a", "checkpoint save a", "checkpoint delete a", up} {
		_, err := posnet(t.Context(), strings.Fields(line)...)
		if err == nil || !strings.Contains(err.Error(), "POSNET_URL") || !admin.HasChain(dir, own.Name) {
			t.Fatalf("%s: got %v", line, err)
		}
	}

	for _, choice := range []string{" -f " + admin.DefaultManifest, " --sample " + own.Name, " --dir " + dir} {
		if _, err := posnet(t.Context(), strings.Fields(up+choice)...); err == nil || strings.Contains(err.Error(), "POSNET_URL") {
			t.Errorf("%s: got %v", up+choice, err)
		}
	}

	for _, line := range []string{"down", "checkpoint list", "reset " + own.Name} {
		if _, err := posnet(t.Context(), strings.Fields(line)...); err != nil {
			t.Errorf("%s: %v", line, err)
		}
	}
	if admin.HasChain(dir, own.Name) {
		t.Error("a reset that names the network has kept its chain")
	}
}
