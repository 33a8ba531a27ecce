package test

import (
	"crypto/sha256"
	"encoding/json"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/experiment"
	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/sim"
	"github.com/posnet/posnet/node/types"
)

// Equal rows would suggest that a setting does not matter, although no node has used it. So an experiment compares the
// inputs of its runs: the test, the latency, and what package topology gives to the nodes, at the start and after each edit.

// checkEffects refuses a factor with two values that give a test equal inputs, whatever the values of the other factors.
func checkEffects(factors []experiment.Factor, variants []variant, d driver) error {
	var hashes []func() ([sha256.Size]byte, error) // most are never needed
	for _, v := range variants {
		hashes = append(hashes, sync.OnceValues(func() ([sha256.Size]byte, error) { return hashInputs(v.testCase, d) }))
	}
	areEqual := func(i, j int) bool {
		a, errA := hashes[i]()
		b, errB := hashes[j]()
		return errA == nil && errB == nil && a == b // the run itself reports an error
	}

	stride := len(variants) // between combinations that differ by one position in the values of a factor
	for _, factor := range factors {
		stride /= len(factor.Values)

		if a, b, isFound := findEqualValues(len(variants), len(factor.Values), stride, areEqual); isFound {
			return usage.Errorf("--vary %.200s: the values %.200q and %.200q would give equal runs of test %s, because %s",
				factor.Name, factor.Values[a], factor.Values[b], variants[0].test.Name,
				explainEqual(variants[a*stride], variants[b*stride], d.traits().place))
		}
	}
	return nil
}

// findEqualValues returns the positions of two values of a factor whose combinations are all equal.
func findEqualValues(combinations, values, stride int, areEqual func(i, j int) bool) (a, b int, isFound bool) {
	var bases []int // the combinations with its first value
	for i := range combinations {
		if i/stride%values == 0 {
			bases = append(bases, i)
		}
	}

	for b := range values {
		for a := range b {
			if !slices.ContainsFunc(bases, func(base int) bool { return !areEqual(base+a*stride, base+b*stride) }) {
				return a, b, true
			}
		}
	}
	return 0, 0, false
}

func explainEqual(a, b variant, place string) string {
	if equality.Semantic.DeepEqual(a.network.Spec, b.network.Spec) && equality.Semantic.DeepEqual(a.test.Spec, b.test.Spec) {
		return "they mean the same: remove one"
	}

	return "no node gets a difference: check whether all validators override the field, it is disabled, or it has no effect " + place
}

func hashInputs(c testCase, d driver) (hash [sha256.Size]byte, err error) {
	networks, err := manifest.NetworkVersions(c.network, c.test)
	if err != nil {
		return hash, err
	}

	test := c.test.Spec.DeepCopy()
	for _, step := range test.Steps {
		if step.Apply != nil {
			step.Apply.Raw = []byte("{}") // its result counts, and not its spelling
		}
	}

	inputs := []any{test, c.settings.latency, c.settings.program} // equal programs are refused earlier
	var earlierNames []string
	for _, n := range networks {
		nodes, err := planNodes(n, earlierNames)
		if err != nil {
			return hash, err
		}

		earlierNames = nil
		for _, node := range nodes.Nodes {
			earlierNames = append(earlierNames, node.Name)
		}
		inputs = append(inputs, d.inputs(nodes, &n.Spec, len(networks) > 1))
	}

	text, err := json.Marshal(inputs)
	return sha256.Sum256(text), err
}

// planNodes returns the topology of a network with made-up keys and addresses. Nodes that an edit has removed are leaving.
func planNodes(n *v1alpha1.PosNetwork, earlierNames []string) (*topology.Topology, error) {
	key := func(purpose, name string) types.PublicKey {
		return types.NewPrivateKey(types.SumHash([]byte(purpose), []byte(name))).Public()
	}

	names := topology.ValidatorNames(&n.Spec)
	in := topology.Input{
		Name: n.Name, Spec: &n.Spec, Keys: map[string]topology.Keys{}, HostConfigs: map[string]topology.HostConfig{},
		Authority: key("authority", ""), Time: sim.StartTime, Nonce: types.Hash(key("nonce", "")), LogLevel: "info",
		Leaving: slices.DeleteFunc(earlierNames, func(name string) bool { return slices.Contains(names, name) }),
	}
	for _, name := range slices.Concat(names, in.Leaving) {
		in.Keys[name] = topology.Keys{Sign: key("sign", name), VRF: key("vrf", name)}
		in.HostConfigs[name] = topology.HostConfig{
			Listen: config.Listen{P2P: ":1", API: ":2", Metrics: ":3"}, DialAddress: name + ":1", PeersFile: "peers.json",
		}
	}
	return topology.New(in)
}
