package resources_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/resources"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

func key(name string) types.PrivateKey { return types.NewPrivateKey(types.SumHash([]byte(name))) }

func keys(name string) config.Keys { return config.Keys{Sign: key(name), VRF: key(name + "/vrf")} }

// network parses a manifest, with the defaults of the schema and the fields that the API server
// sets.
func network(t testing.TB, text string) *v1alpha1.PosNetwork {
	t.Helper()
	n, err := manifest.Read("test", strings.NewReader(text))
	if err != nil {
		t.Fatal(err)
	}
	return withServerFields(n)
}

func withServerFields(n *v1alpha1.PosNetwork) *v1alpha1.PosNetwork {
	n.Namespace, n.UID = "games", "6f1f4a53-9c39-4bd9-8ea1-6b6f8f4a2d10"
	return n
}

// input returns the state of a new network, with further validators that are leaving.
func input(t testing.TB, n *v1alpha1.PosNetwork, leaving ...string) resources.Input {
	t.Helper()
	return inputWithOverrides(t, n, leaving, nil)
}

func inputWithOverrides(
	t testing.TB, n *v1alpha1.PosNetwork, leaving []string, overrides map[string]v1alpha1.Validator,
) resources.Input {
	t.Helper()
	in := topology.Input{
		Name: n.Name, Spec: &n.Spec, Leaving: leaving, LeavingOverrides: overrides, Keys: map[string]topology.Keys{},
		Authority: key("authority").Public(), Time: 1_700_000_000_500_000_000, Nonce: types.SumHash([]byte("nonce")),
	}
	private := map[string]config.Keys{}
	for _, name := range append(topology.ValidatorNames(&n.Spec), leaving...) {
		k := keys(name)
		private[name] = k
		in.Keys[name] = topology.Keys{Sign: k.Sign.Public(), VRF: k.VRF.Public()}
	}
	in.HostConfigs = resources.HostConfigs(n, in.Keys)
	topo, err := topology.New(in)
	if err != nil {
		t.Fatal(err)
	}
	state := converge.State{Spec: &v1alpha1.PosNetworkSpec{}, IsStarting: true}
	for _, node := range topo.Nodes {
		state.Validators = append(state.Validators, converge.Validator{Name: node.Name, Stake: node.Stake, IsNew: true, PodReady: true})
	}
	return resources.Input{
		Network: n, Topology: topo, Genesis: topo.Genesis, Keys: private, Authority: key("authority"),
		Image:  "posnet.example/node:v1",
		Budget: *converge.Step(state, new(converge.Memory), converge.Cluster).Budget,
	}
}

func objects(t testing.TB, in resources.Input) *resources.Objects {
	t.Helper()
	o, err := resources.New(in)
	if err != nil {
		t.Fatal(err)
	}
	return o
}
