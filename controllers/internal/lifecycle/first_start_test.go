package lifecycle

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

func TestFirstStart(t *testing.T) {
	key := publicKeys(1).Sign
	type input struct {
		*fixture
		unused  types.PublicKey
		isWiped bool
	}
	respond := func(in *input, votes bool) {
		n := in.respond("a")
		n.Key = key
		n.Status.Voting = votes
	}

	for name, tt := range map[string]struct {
		change         func(*input)
		isAdded, stays bool
	}{
		"a new key": {func(in *input) {
			in.remove("")
			in.unused = key
		}, true, true},
		"another key was new": {func(in *input) {
			in.remove("")
			in.unused = publicKeys(2).Sign
		}, false, false},
		"it has a StatefulSet":    {func(in *input) { in.unused = key }, false, true},
		"it does not vote yet":    {func(in *input) { respond(in, false) }, false, true},
		"it votes":                {func(in *input) { respond(in, true) }, false, false},
		"a test wipes its volume": {func(in *input) { in.isWiped = true }, false, false},
		"its claim is deleted":    {func(in *input) { in.terminate("data-alpha-a-0") }, false, false},
		"its claim is gone":       {func(in *input) { in.remove("data-alpha-a-0") }, false, false},
	} {
		in := input{fixture: newFixture()}
		tt.change(&in)
		f := FirstStart{
			Cluster: in.Cluster, Poll: in.poll, Nodes: []topology.Node{{Name: "a", Keys: publicKeys(1)}},
			Unused: map[string]types.PublicKey{"a": in.unused}, IsWiped: func(string) bool { return in.isWiped },
		}

		isAdded := len(f.Next(config.FirstStart{}).Keys) > 0
		stays := slices.Contains(f.Next(config.FirstStart{Keys: []types.PublicKey{key}}).Keys, key)
		if isAdded != tt.isAdded || f.HasUnused() != tt.isAdded || stays != tt.stays {
			t.Errorf("%s: added %t, unused %t, stays %t", name, isAdded, f.HasUnused(), stays)
		}
	}
}

func TestIsRestored(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*corev1.ConfigMap)
		want   bool
	}{
		"owned":            {func(*corev1.ConfigMap) {}, false},
		"without an owner": {func(c *corev1.ConfigMap) { c.OwnerReferences = nil }, true},
		"foreign":          {func(c *corev1.ConfigMap) { c.OwnerReferences, c.Labels = nil, nil }, false},
	} {
		f := newFixture()
		peers := add(f, &corev1.ConfigMap{}, "alpha-peers", "")
		if tt.change(peers); IsRestored(f.Network, peers) != tt.want {
			t.Errorf("%s: want %t", name, tt.want)
		}
	}
}
