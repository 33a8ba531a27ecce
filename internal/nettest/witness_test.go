package nettest_test

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// All nodes say that they vote. Their peers have the votes of dave only up to a height.
func TestVotesComeFromPeers(t *testing.T) {
	const silent = `Failed: step "final check": the network did not recover within 1m0s: ` +
		"no peer has received a prevote and a precommit of dave"

	for name, tt := range map[string]struct {
		rule, until string
		lastVote    uint64
		want        string
	}{
		"votes":                 {"true", "blocks >= 12", 1000, "Passed"},
		"stops voting":          {"true", "blocks >= 12", 5, silent + " for a block after height 5"},
		"idle, has voted":       {"pool.size >= 1", "blocks >= 12", 5, "Passed"},
		"idle, has never voted": {"pool.size >= 1", "blocks >= 12", 0, silent},
		"idle after one block":  {"pool.size >= 1", "blocks >= 1", 0, "Passed"},
	} {
		n := newNetwork(t, fmt.Sprintf(`steps: [{name: run, until: %q}]`, tt.until))
		n.Spec.Builder.When = tt.rule
		n.restart = true
		n.observe = func(n *network, o *nettest.Observation) {
			height := uint64(n.Status.Height)
			o.Ledger.Votes = map[string]uint64{"alice": height, "bob": height, "carol": height, "dave": min(height, tt.lastVote)}
		}

		if got := n.run(t); !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: %s\nwant %s", name, got, tt.want)
		}
	}
}

func TestInvalidProbes(t *testing.T) {
	network := v1alpha1.PosNetworkSpec{Validators: []v1alpha1.Validator{{Name: "dave", Stake: 1}}}
	network.Faucet.Enabled = ptr.To(true)

	for spec, want := range map[string]string{
		`{steps: [{probe: dave}]}`:                                "add spec.load",
		`{load: {rate: 1}, steps: [{probe: dave, stop: [dave]}]}`: "use two steps",
		`{load: {rate: 1}, steps: [{probe: eve}]}`:                "no validator eve",
		`{load: {rate: 1}, steps: [{probe: dave}]}`:               "needs a peer",
	} {
		var test v1alpha1.PosTest
		if err := yaml.UnmarshalStrict([]byte(spec), &test.Spec); err != nil {
			t.Fatal(err)
		}

		compiled, errs := nettest.New(&test)
		if got := fmt.Sprint(errs, compiled.CheckNetwork(&network)); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %q", spec, got, want)
		}
	}
}
