package localnet

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest/speccheck"
)

const (
	hibernate   = "  hibernate: true\n"
	smallVolume = "[{name: a, stake: 5, storage: {size: 1Mi}}]"
	ownRule     = "[{name: a, stake: 5, builder: {when: 'true'}}]"
)

func startIn(dir string, m *v1alpha1.PosNetwork) (*supervisor.Supervisor, error) {
	return supervisor.Start(supervisor.Options{Manifest: m, Source: "test.yaml", Dir: dir, Ports: ports.Config{Host: "127.0.0.1"}})
}

func TestRejectsOnlyWhatCannotRun(t *testing.T) {
	const plain = "[{name: a, stake: 5}]"
	unusedRule := testManifest(t, ownRule, hibernate)
	unusedRule.Spec.Builder.When = "nonsense"
	usedRule := testManifest(t, plain, hibernate)
	usedRule.Spec.Builder.When = "nonsense"
	weakKey := "  ledger: {accounts: [{account: '" + strings.Repeat("0", 64) + "', balance: 1}]}"

	running, err := startIn(t.TempDir(), testManifest(t, plain, hibernate))
	if err != nil {
		t.Fatal(err)
	}
	defer running.Close()

	for i, tt := range []struct {
		manifest *v1alpha1.PosNetwork
		rejected string // the field; empty: none
	}{
		{testManifest(t, smallVolume, hibernate), ""},
		{testManifest(t, plain, hibernate+"  api: {service: {appProtocol: web socket}}"), ""},
		{unusedRule, ""},
		{usedRule, "spec.builder.when"},
		{testManifest(t, plain, hibernate+weakKey), "spec.ledger.accounts"},
	} {
		spec := &tt.manifest.Spec
		if len(speccheck.Spec(spec, nil)) == 0 {
			t.Errorf("a cluster accepts manifest %d", i)
		}

		n, startErr := startIn(t.TempDir(), tt.manifest)
		if startErr == nil {
			n.Close()
		}
		errs := map[string]error{"start": startErr, "apply": running.Apply(spec), "reset": running.Reset(supervisor.NewChain{Spec: spec})}
		for action, err := range errs {
			if (err == nil) != (tt.rejected == "") || !strings.Contains(fmt.Sprint(err), tt.rejected) {
				t.Errorf("%s with manifest %d: got error %v, want one about %q", action, i, err, tt.rejected)
			}
		}
	}
}

// Releases accepted a small volume and an invalid rule that no validator uses. Some of them stored no manifest.
func TestExistingNetworkKeepsItsManifest(t *testing.T) {
	old := testManifest(t, ownRule, hibernate)
	old.Spec.Builder.When = "nonsense"
	old.Spec.Validators[0].Storage = &v1alpha1.StorageOverride{Size: new(resource.MustParse("1Mi"))}

	dir := t.TempDir()
	open := func(m *v1alpha1.PosNetwork) error {
		n, err := startIn(dir, m)
		if err != nil {
			return err
		}
		defer n.Close()

		edited := m.Spec.DeepCopy()
		edited.Validators[0].Stake++
		return n.Apply(edited)
	}
	if err := open(testManifest(t, ownRule, hibernate)); err != nil {
		t.Fatal(err)
	}

	if err := os.Remove(filepath.Join(dir, "alpha", state.ManifestFile)); err != nil {
		t.Fatal(err)
	}
	for _, stored := range []string{"no manifest", "this manifest"} {
		if err := open(old); err != nil {
			t.Errorf("the network has stored %s: %v", stored, err)
		}
	}

	old.Spec.Validators[0].Builder = nil
	if err := open(old); !strings.HasPrefix(fmt.Sprint(err), "test.yaml: spec.builder.when: ") {
		t.Errorf("a validator uses the invalid rule: error %v", err)
	}
}
