package topology_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/releasetest"
	"github.com/posnet/posnet/node/genesis"
)

func TestReplicasKeepTheNamesOfTheirRelease(t *testing.T) {
	spec := &v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{
		{Name: "a"},
		{Name: "b", Replicas: new(int32(1))},
		{Name: "c", Replicas: new(int32(2))},
	}}

	for release, want := range map[string]string{releasetest.First: "a b-0 c-0 c-1", releasetest.Second: "a b c c-1"} {
		g, err := genesis.Load(filepath.Join(releasetest.Unpack(t, release), ".posnet", "stored", "genesis.json"))
		if err != nil {
			t.Fatal(err)
		}

		if got := strings.Join(topology.ValidatorNames(topology.WithReplicaNames(spec, g)), " "); got != want {
			t.Errorf("%s: the validators are %s, want %s", release, got, want)
		}
	}
}
