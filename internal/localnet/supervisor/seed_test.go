//go:build unix

package supervisor_test

import (
	"os"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest/topology"
)

// reopen ends the run, and starts the next one with other flags.
func (n *network) reopen(seed *uint64, isReset bool) error {
	n.must(n.Close())
	n.options.Seed = seed
	n.options.Reset = isReset

	return n.open()
}

// seededNames returns the validators whose keys follow from a seed.
func (n *network) seededNames(seed uint64) string {
	var names []string
	for _, node := range n.State().Nodes {
		if node.Key == topology.SeededKeys(seed, node.Name).Sign.Public() {
			names = append(names, node.Name)
		}
	}
	return strings.Join(names, " ")
}

func (n *network) wantSeeded(seed uint64, want string) {
	n.t.Helper()
	if got := n.seededNames(seed); got != want {
		n.t.Errorf("the keys of %q follow from the seed %d, want those of %q", got, seed, want)
	}
}

func (n *network) wantRefusal(err error, flag string) {
	n.t.Helper()
	if err == nil || !strings.HasPrefix(err.Error(), flag) {
		n.t.Errorf("got %v, want a refusal of %s", err, flag)
	}
}

func TestSeedMustFitTheChain(t *testing.T) {
	n := startNetwork(t)
	zero, seven := new(uint64(0)), new(uint64(7))
	n.wantRefusal(n.reopen(zero, false), "--seed")

	n.must(n.reopen(zero, true))
	n.wantSeeded(0, "a b")
	id := n.State().ID

	n.wantRefusal(n.reopen(seven, false), "--seed")
	for _, seed := range []*uint64{zero, nil} {
		if n.must(n.reopen(seed, false)); n.State().ID != id {
			t.Error("the chain does not continue")
		}
	}

	// A new chain has the seed of the run.
	n.must(n.Reset(supervisor.NewChain{}))
	n.wantSeeded(0, "")
	n.must(n.reopen(seven, true))
	n.must(n.Reset(supervisor.NewChain{}))
	n.wantSeeded(7, "a b")
}

func TestSeededChainRefusesOtherHosts(t *testing.T) {
	n := startNetwork(t)
	seed := new(uint64(7))
	n.must(n.reopen(seed, true))
	id := n.State().ID

	n.options.Ports.Host = "192.0.2.1" // no host can listen there
	n.wantRefusal(n.reopen(seed, true), "--host")
	n.wantRefusal(n.reopen(seed, false), "--host")
	n.wantRefusal(n.reopen(nil, false), "--host")

	n.options.Ports.Host = "localhost"
	if n.must(n.reopen(nil, false)); n.State().ID != id {
		t.Error("the refused reset has deleted the chain")
	}
}

func TestKeysAreDerivedOnce(t *testing.T) {
	n := startNetwork(t)
	seed := new(uint64(7))
	n.must(n.reopen(seed, true))

	n.must(n.Close())
	n.must(os.RemoveAll(n.path("a", "")))
	n.must(n.reopen(seed, false))
	n.edit(func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = append(s.Validators, v1alpha1.Validator{Name: "c", Stake: 1})
	})

	n.wantSeeded(7, "b")
}

// Two chains can begin at the same time, or have that of one snapshot.
func TestSeededChainsHaveDifferentIDs(t *testing.T) {
	n := startNetwork(t)
	n.must(n.reopen(new(uint64(7)), true))

	first := n.State()
	n.must(n.Reset(supervisor.NewChain{}))

	second := *n.State().Genesis
	second.Time = first.Genesis.Time
	if second.Network() == first.ID {
		t.Errorf("at the same time, both chains would have the id %v", first.ID)
	}
}

func TestNewChainKeepsNoLeftoverKey(t *testing.T) {
	n := startNetwork(t)
	n.must(n.reopen(new(uint64(7)), true))
	authority := n.State().Genesis.Authority

	n.must(n.Close())
	for _, path := range []string{n.path("", state.GenesisFile), n.path("a", state.DataDir), n.path("b", state.DataDir)} {
		n.must(os.RemoveAll(path))
	}
	for _, name := range []string{"a", "b"} {
		n.must(os.Remove(n.path(name, state.NodeConfigFile))) // as before their first start
	}
	n.must(n.reopen(nil, false))

	n.wantSeeded(7, "")
	if n.State().Genesis.Authority == authority {
		t.Error("the new chain has the old authority")
	}
}
