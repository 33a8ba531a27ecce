package manual_test

import (
	"os"
	"regexp"
	"slices"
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

var objectRow = regexp.MustCompile("(?m)^\\| ([A-Z][A-Za-z]+) \\| `([^`]+)` \\|")

var contentHash = regexp.MustCompile("-[0-9a-f]{10}$")

// TestObjects compares the table of objects in reference/objects.md with the objects of a network with two
// validators.
func TestObjects(t *testing.T) {
	text, err := os.ReadFile(docsDir + "reference/objects.md")
	if err != nil {
		t.Fatal(err)
	}
	var documented []string
	for _, row := range objectRow.FindAllStringSubmatch(string(text), -1) {
		documented = append(documented, row[1]+" "+row[2])
	}
	want := objects(t)
	slices.Sort(documented)
	if !slices.Equal(documented, want) {
		t.Errorf("reference/objects.md lists\n%s\nwant\n%s", strings.Join(documented, "\n"), strings.Join(want, "\n"))
	}
}

// objects returns kind and name of the objects of a network, without duplicates. N stands for the
// name of the network and V for that of a validator.
func objects(t *testing.T) []string {
	t.Helper()
	n, err := manifest.Read("test", strings.NewReader("apiVersion: posnet.dev/v1alpha1\nkind: PosNetwork\nmetadata: {name: nnn}\n"+
		"spec: {validators: [{name: vvv, stake: 9}, {name: www, stake: 1}]}\n"))
	if err != nil {
		t.Fatal(err)
	}
	authority := types.GenerateKey()
	in := topology.Input{Name: n.Name, Spec: &n.Spec, Keys: map[string]topology.Keys{}, Authority: authority.Public()}
	keys := map[string]config.Keys{}
	state := converge.State{Spec: &v1alpha1.PosNetworkSpec{}, IsStarting: true}
	for _, v := range topology.Validators(&n.Spec) {
		k := config.Keys{Sign: types.GenerateKey(), VRF: types.GenerateKey()}
		keys[v.Name] = k
		in.Keys[v.Name] = topology.Keys{Sign: k.Sign.Public(), VRF: k.VRF.Public()}
		state.Validators = append(state.Validators, converge.Validator{Name: v.Name, Stake: v.Stake, IsNew: true, PodReady: true})
	}
	in.HostConfigs = resources.HostConfigs(n, in.Keys)
	topo, err := topology.New(in)
	if err != nil {
		t.Fatal(err)
	}
	made, err := resources.New(resources.Input{
		Network: n, Topology: topo, Genesis: topo.Genesis, Keys: keys, Authority: authority, Image: "node",
		Budget: *converge.Step(state, new(converge.Memory), converge.Cluster).Budget,
	})
	if err != nil {
		t.Fatal(err)
	}
	out := []string{"Secret N-next-chain"} // exists only during a reset; TestResetIsInterrupted in controllers checks the name
	out = append(out, "ConfigMap N.env")   // the example chart reads it by this name in the end-to-end tests
	for _, o := range made.All() {
		name := strings.NewReplacer("nnn", "N", "vvv", "V", "www", "V").Replace(contentHash.ReplaceAllString(o.GetName(), "-HASH"))
		out = append(out, o.GetObjectKind().GroupVersionKind().Kind+" "+name)
	}
	slices.Sort(out)
	return slices.Compact(out)
}
