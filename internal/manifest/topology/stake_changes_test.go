package topology_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func TestImmutableChanges(t *testing.T) {
	const rich = "bc70b89d-4521-454c-bebc-6c2456074bf2"
	base := func(s *v1alpha1.PosNetworkSpec) {
		s.Ledger.OpenAccounts = true
		s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: rich, Balance: 5}}
		s.Console.Enabled, s.Console.Guests = true, true
	}
	tests := []struct {
		name   string
		change func(*v1alpha1.PosNetworkSpec)
		want   string
	}{
		{"nothing", func(*v1alpha1.PosNetworkSpec) {}, ""},
		{"what may change freely", func(s *v1alpha1.PosNetworkSpec) {
			s.Builder.When, s.Consensus.ProposeTimeout.Duration = "true", 1e9
			s.Validators = append(s.Validators, v1alpha1.Validator{Name: "bob", Stake: 3})
		}, ""},
		{"reward", func(s *v1alpha1.PosNetworkSpec) { s.Ledger.BlockReward = ptr(int64(2)) }, "spec.ledger.blockReward was 1 and is now 2"},
		{"faucet off", func(s *v1alpha1.PosNetworkSpec) { s.Faucet.Enabled = ptr(false) }, "spec.faucet.enabled was true and is now false"},
		{"limit of unsigned records", func(s *v1alpha1.PosNetworkSpec) { s.Ledger.MaxUnsignedPerSecond = 7 }, "spec.ledger.maxUnsignedPerSecond was 100 and is now 7"},
		{"faucet's limit", func(s *v1alpha1.PosNetworkSpec) { s.Faucet.MaxAmount = 7 }, "spec.faucet.maxAmount was 1000 and is now 7"},
		{"guests off", func(s *v1alpha1.PosNetworkSpec) { s.Console.Guests = false }, "spec.console.guests was true and is now false"},
		{"guests' limits", func(s *v1alpha1.PosNetworkSpec) { s.Console.MaxGuests, s.Console.MaxBalance = 1, 2 },
			"spec.console.maxGuests was 100 and is now 1; spec.console.maxBalance was 500 and is now 2"},
		{"open accounts", func(s *v1alpha1.PosNetworkSpec) { s.Ledger.OpenAccounts, s.Ledger.Accounts = false, nil },
			"spec.ledger.openAccounts was true and is now false; spec.ledger.accounts (balance of " + rich + ") was 5 and is now 0"},
		{"dev accounts", func(s *v1alpha1.PosNetworkSpec) { s.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 5, Balance: 7} },
			"spec.ledger.devAccounts (balance of dev0) was 0 and is now 7"},
		{"a balance", func(s *v1alpha1.PosNetworkSpec) { s.Ledger.Accounts[0].Balance = 6 },
			"spec.ledger.accounts (balance of " + rich + ") was 5 and is now 6"},
		{"upper case is the same account", func(s *v1alpha1.PosNetworkSpec) { s.Ledger.Accounts[0].Account = strings.ToUpper(rich) }, ""},
	}
	was := mustGenesis(t, spec(base))
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			now := spec(func(s *v1alpha1.PosNetworkSpec) { base(s); tt.change(s) })
			if got, err := topology.ImmutableChanges(was, "alpha", now); err != nil || got != tt.want {
				t.Errorf("got  %q, %v\nwant %q", got, err, tt.want)
			}
		})
	}
	if d, err := topology.ImmutableChanges(was, "beta", spec(base)); err != nil || d != "metadata.name was alpha and is now beta" {
		t.Errorf("under another name: %s, error %v", d, err)
	}
}

func mustGenesis(t *testing.T, s *v1alpha1.PosNetworkSpec) *genesis.Genesis {
	t.Helper()
	topo, err := topology.New(input(s))
	if err != nil {
		t.Fatal(err)
	}
	return topo.Genesis
}

func TestStakeChangesOrder(t *testing.T) {
	chain := message.Validators{Validators: []message.Validator{chainValidator("alice", 10), chainValidator("bob", 20), chainValidator("carol", 30), chainValidator("dave", 40), chainValidator("left", 0)}}
	desired := []genesis.Validator{genesisValidator("erin", 5), genesisValidator("alice", 11), genesisValidator("bob", 20), genesisValidator("dave", 1)}
	want := "the stake of dave changes from 40 to 1, erin joins with a stake of 5, " +
		"the stake of alice changes from 10 to 11, carol leaves with its stake of 30"
	if got := topology.FormatChanges(topology.StakeChanges(chain, desired)); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func chainValidator(name string, stake uint64) message.Validator {
	return message.Validator{Name: name, Key: key(name), VRFKey: key(name + "/vrf"), Stake: stake}
}

func genesisValidator(name string, stake uint64) genesis.Validator {
	return genesis.Validator{Name: name, Key: key(name), VRFKey: key(name + "/vrf"), Stake: stake}
}

// Applied one by one, the changes lead to the desired stakes, and the total is never 0.
func TestStakeChangesConverge(t *testing.T) {
	pool := make([]string, 12)
	for i := range pool {
		pool[i] = fmt.Sprintf("v%d", i)
	}
	rapid.Check(t, func(rt *rapid.T) {
		stakes := rapid.MapOfN(rapid.SampledFrom(pool), rapid.Uint64Range(1, 5), 1, len(pool))
		state := stakes.Draw(rt, "chain")
		want := stakes.Draw(rt, "desired")
		var chain message.Validators
		var desired []genesis.Validator
		for _, name := range pool {
			if s := state[name]; s > 0 {
				chain.Validators = append(chain.Validators, chainValidator(name, s))
			}
			if s := want[name]; s > 0 {
				desired = append(desired, genesisValidator(name, s))
			}
		}
		for _, c := range topology.StakeChanges(chain, desired) {
			if state[c.Name] != c.OldStake || c.OldStake == c.Stake {
				rt.Fatalf("%s changes from %d to %d, but had %d", c.Name, c.OldStake, c.Stake, state[c.Name])
			}
			if state[c.Name] = c.Stake; c.Stake == 0 {
				delete(state, c.Name)
			}
			if len(state) == 0 {
				rt.Fatalf("no stake is left after %s", c.Name)
			}
		}
		for _, name := range slices.Compact(pool) {
			if state[name] != want[name] {
				rt.Fatalf("%s ends with %d, want %d", name, state[name], want[name])
			}
		}
	})
}

func TestStakeChangeRecord(t *testing.T) {
	authority := types.NewPrivateKey(types.SumHash([]byte("authority")))
	network := types.SumHash([]byte("network"))
	c := topology.StakeChange{Name: "alice", Key: key("alice"), VRFKey: key("alice/vrf"), OldStake: 3, Stake: 4}
	r := c.Record()
	r.Nonce, r.Time = 7, 1_700_000_000e9
	r.Sign(network, authority)
	if err := r.ValidateBasic(); err != nil {
		t.Fatal(err)
	}
	_, errs := types.RecordVerifier{Network: network, Authority: authority.Public()}.Verify([]*types.Record{r})
	if errs[0] != nil || r.Nonce != 7 || r.Stake != 4 || r.Name != "alice" {
		t.Errorf("record %+v, error %v", r, errs[0])
	}
}
