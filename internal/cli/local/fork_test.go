package local

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
)

// The manifest of a copy accepts no names as long as those of replicas.
func TestForkManifestShortensNames(t *testing.T) {
	validators := message.Validators{}
	base := strings.Repeat("a", usage.MaxNameBytes)
	for _, name := range []string{base, base + "-1", base + "-10"} {
		validators.Validators = append(validators.Validators, message.Validator{Name: name, Stake: 5})
	}
	got := map[string]bool{}
	for _, v := range forkManifest("copy", genesis.Params{}, validators, "true").Spec.Validators {
		if len(v.Name) > usage.MaxNameBytes {
			t.Errorf("%s has %d bytes", v.Name, len(v.Name))
		}
		got[v.Name] = true
	}
	if len(got) != len(validators.Validators) {
		t.Errorf("the names are %v", got)
	}
}
