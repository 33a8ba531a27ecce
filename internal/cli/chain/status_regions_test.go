package chain

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
)

func TestOldNodesAreAnErrorOnlyWithRegions(t *testing.T) {
	for region, isError := range map[string]bool{"japan": true, "null": false} {
		n := &admin.Network{Info: admin.Info{Dir: t.TempDir()}}
		text := "{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: one}, " +
			"spec: {validators: [{name: bob, stake: 1, region: " + region + "}]}}"
		if err := os.WriteFile(filepath.Join(n.Dir, state.ManifestFile), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		r := &report{regionsErr: checkRegions(n, []string{"bob"})}
		r.Status.Ready = true

		status := r.withComparison().Status
		if status.Ready == isError || strings.Contains(status.NotReadyReason, "bob") != isError {
			t.Errorf("region %s: ready is %v, because %q", region, status.Ready, status.NotReadyReason)
		}
	}
}
