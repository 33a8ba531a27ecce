package devnet

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/validation"
)

const (
	hibernate   = "  hibernate: true\n"
	smallVolume = "[{name: a, stake: 5, storage: {size: 1Mi}}]"
	ownRule     = "[{name: a, stake: 5, builder: {when: 'true'}}]"
)

func startIn(dir string, m *v1alpha1.PosNetwork) (*Network, error) {
	return Start(Options{Manifest: m, Source: "test.yaml", Dir: dir, Ports: Ports{Host: "127.0.0.1"}})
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
		if len(validation.Spec(spec, nil)) == 0 {
			t.Errorf("a cluster accepts manifest %d", i)
		}

		n, startErr := startIn(t.TempDir(), tt.manifest)
		if startErr == nil {
			n.Close()
		}
		for action, err := range map[string]error{"start": startErr, "apply": running.Apply(spec), "reset": running.Reset(spec, nil)} {
			if (err == nil) != (tt.rejected == "") || !strings.Contains(fmt.Sprint(err), tt.rejected) {
				t.Errorf("%s with manifest %d: got error %v, want one about %q", action, i, err, tt.rejected)
			}
		}
	}
}
