package chain

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/node/rpc/message"
)

func TestOldNodesAreAnErrorOnlyIfTheyIgnoreASetting(t *testing.T) {
	knowsNothing, knowsRegions := &message.Status{}, &message.Status{Regions: &message.Regions{}}

	for _, tt := range []struct {
		setting string
		bob     *message.Status
		isError bool
	}{
		{"region: japan", knowsNothing, true},
		{"region: null", knowsNothing, false},
		{"region: japan", knowsRegions, false},
		{"bandwidth: 2Mbit", knowsRegions, true},
	} {
		n := &admin.Network{Info: admin.Info{Dir: t.TempDir()}}
		text := "{apiVersion: posnet.dev/v1alpha1, kind: PosNetwork, metadata: {name: one}, " +
			"spec: {validators: [{name: bob, stake: 1, " + tt.setting + "}]}}"
		if err := os.WriteFile(filepath.Join(n.Dir, state.ManifestFile), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}

		r := &report{linksErr: checkLinks(n, map[string]*message.Status{"bob": tt.bob})}
		r.Status.Ready = true

		status := r.withComparison().Status
		if status.Ready == tt.isError || strings.Contains(status.NotReadyReason, "bob") != tt.isError {
			t.Errorf("%s: ready is %v, because %q", tt.setting, status.Ready, status.NotReadyReason)
		}
	}
}
