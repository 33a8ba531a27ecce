package topology_test

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/types"
)

func ptr[T any](v T) *T { return &v }

// spec returns a spec with one validator and the defaults of the schema.
func spec(change func(*v1alpha1.PosNetworkSpec)) *v1alpha1.PosNetworkSpec {
	s := &v1alpha1.PosNetworkSpec{
		Validators: []v1alpha1.Validator{{Name: "alice", Stake: 100}},
		Builder: v1alpha1.Builder{
			When: "pool.size >= 3", Interval: metav1.Duration{Duration: 3 * time.Second}, MaxRecords: 20000, MaxBytes: 4 << 20,
		},
		Consensus: v1alpha1.Consensus{
			MinBlockInterval: &metav1.Duration{Duration: time.Second}, ProposeTimeout: metav1.Duration{Duration: 3 * time.Second},
		},
		Ledger:  v1alpha1.Ledger{BlockReward: ptr(int64(1)), MaxUnsignedPerSecond: 100},
		Faucet:  v1alpha1.Faucet{Enabled: ptr(true), MaxAmount: 1000},
		Console: v1alpha1.Console{MaxGuests: 100, MaxBalance: 500},
	}
	if change != nil {
		change(s)
	}
	return s
}

// input returns deterministic keys and addresses for all validators.
func input(s *v1alpha1.PosNetworkSpec, leaving ...string) topology.Input {
	in := topology.Input{
		Name: "alpha", Spec: s, Leaving: leaving,
		Keys: map[string]topology.Keys{}, HostConfigs: map[string]topology.HostConfig{},
		Authority: key("authority"), Time: types.Time(1_700_000_000_500_000_000), Nonce: types.SumHash([]byte("nonce")),
	}
	for i, name := range append(topology.ValidatorNames(s), leaving...) {
		in.Keys[name] = topology.Keys{Sign: key(name), VRF: key(name + "/vrf")}
		port := string(rune('a' + i))
		in.HostConfigs[name] = topology.HostConfig{Listen: config.Listen{P2P: "127.0.0.1:" + port, API: "127.0.0.1:9" + port}, DialAddress: name + ".example:9200", DataDir: "data"}
	}
	return in
}

func key(name string) types.PublicKey {
	return types.NewPrivateKey(types.SumHash([]byte(name))).Public()
}

func TestValidatorsExpandReplicas(t *testing.T) {
	s := spec(func(s *v1alpha1.PosNetworkSpec) {
		s.Validators = []v1alpha1.Validator{
			{Name: "alice", Stake: 100},
			{Name: "small", Stake: 10, Replicas: ptr[int32](3), Builder: &v1alpha1.BuilderOverride{When: "idle >= duration('1m')"}},
			{Name: "one", Stake: 7, Replicas: ptr[int32](1)},
			{Name: "bob", Stake: 50, Builder: &v1alpha1.BuilderOverride{Interval: metav1.Duration{Duration: time.Second}, MaxRecords: 5, MaxBytes: 5000}},
		}
	})
	want := []topology.Validator{
		{Name: "alice", Stake: 100, RuleField: "spec.builder.when"},
		{Name: "small", Stake: 10, RuleField: "spec.validators[1].builder.when"},
		{Name: "small-1", Stake: 10, RuleField: "spec.validators[1].builder.when"},
		{Name: "small-2", Stake: 10, RuleField: "spec.validators[1].builder.when"},
		{Name: "one", Stake: 7, RuleField: "spec.builder.when"},
		{Name: "bob", Stake: 50, RuleField: "spec.builder.when"},
	}
	all := config.Builder{When: "pool.size >= 3", Interval: config.Duration(3 * time.Second), MaxRecords: 20000, MaxBytes: 4 << 20}
	for i := range want {
		want[i].Builder = all
		want[i].Entry, _, _ = strings.Cut(want[i].Name, "-")
		if strings.HasPrefix(want[i].Name, "small") {
			want[i].Builder.When = "idle >= duration('1m')"
		}
	}
	want[5].Builder = config.Builder{When: "pool.size >= 3", Interval: config.Duration(time.Second), MaxRecords: 5, MaxBytes: 5000}

	got := topology.Validators(s)
	if len(got) != len(want) {
		t.Fatalf("%d validators, want %d: %+v", len(got), len(want), got)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("validator %d:\n got %+v\nwant %+v", i, got[i], want[i])
		}
	}
	if names := strings.Join(topology.ValidatorNames(s), " "); names != "alice small small-1 small-2 one bob" {
		t.Errorf("names: %s", names)
	}
}

func TestTopologyDeterministic(t *testing.T) {
	s := spec(func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Replicas = ptr[int32](20) })
	first := encode(t, input(s))
	for range 5 {
		if again := encode(t, input(s)); again != first {
			t.Fatalf("the same input results in different topologies:\n%s\nand\n%s", first, again)
		}
	}
}

func TestKeepBlocks(t *testing.T) {
	for keep, want := range map[int64]int{0: 0, 5000: 1} {
		topo, err := topology.New(input(spec(func(s *v1alpha1.PosNetworkSpec) { s.Storage.KeepBlocks = &keep })))
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range topo.Nodes {
			if got := strings.Count(string(n.Config.Encode()), `"keepBlocks"`); n.Config.Storage.KeepBlocks != uint64(keep) || got != want {
				t.Errorf("%s keeps %d of %d blocks", n.Name, n.Config.Storage.KeepBlocks, keep)
			}
		}
	}
}

// encode returns the files of a topology.
func encode(t *testing.T, in topology.Input) string {
	t.Helper()
	topo, err := topology.New(in)
	if err != nil {
		t.Fatal(err)
	}
	text := "-- genesis.json --\n" + string(topo.Genesis.Encode())
	for _, n := range topo.Nodes {
		text += "-- " + n.Name + "/config.json --\n" + string(n.Config.Encode())
	}
	if !topo.Regions.IsEmpty() {
		text += "-- regions.json --\n" + string(topo.Regions.Encode())
	}
	return text
}

func TestTopologyErrors(t *testing.T) {
	tests := []struct {
		name string
		in   func() topology.Input
		want string
	}{
		{"no host configuration", func() topology.Input { in := input(spec(nil)); delete(in.HostConfigs, "alice"); return in }, "validator alice has no host configuration"},
		{"no authority", func() topology.Input { in := input(spec(nil)); in.Authority = types.PublicKey{}; return in }, "authority is missing"},
		{"too many records", func() topology.Input {
			return input(spec(func(s *v1alpha1.PosNetworkSpec) { s.Builder.MaxRecords = types.MaxBlockRecords + 1 }))
		}, "validator alice: config: builder.maxRecords is 50001: it must be 1 to 50000"},
		{"an open account that is not allowed", func() topology.Input {
			return input(spec(func(s *v1alpha1.PosNetworkSpec) {
				s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: "bc70b89d-4521-454c-bebc-6c2456074bf2", Balance: 1}}
			}))
		}, "is an open account: set params.openAccounts to allow it"},
		{"an invalid account", func() topology.Input {
			return input(spec(func(s *v1alpha1.PosNetworkSpec) {
				s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: "alice", Balance: 1}}
			}))
		}, `spec.ledger.accounts[0].account: Invalid value: "alice" is not an account`},
		{"an account with an invalid key", func() topology.Input {
			return input(spec(func(s *v1alpha1.PosNetworkSpec) {
				s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: strings.Repeat("0", 64), Balance: 1}}
			}))
		}, "spec.ledger.accounts[0].account: Invalid value: " + strings.Repeat("0", 64) + " is not a valid ed25519 public key"},
		{"a dev account", func() topology.Input {
			return input(spec(func(s *v1alpha1.PosNetworkSpec) {
				s.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 2, Balance: 1}
				s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: topology.DevKey(1).Public().String(), Balance: 1}}
			}))
		}, "spec.ledger.accounts[0].account: Invalid value: " + topology.DevKey(1).Public().String() + " is the account dev1 of devAccounts: remove it from accounts"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			topo, err := topology.New(tt.in())
			if err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Fatalf("error %v (topology %v), want one with %q", err, topo, tt.want)
			}
		})
	}
}

func TestLeavingValidators(t *testing.T) {
	topo, err := topology.New(input(spec(nil), "mallory"))
	if err != nil {
		t.Fatal(err)
	}
	if n := len(topo.Genesis.Validators); n != 1 {
		t.Errorf("%d validators in the genesis, want only alice", n)
	}
	last := topo.Nodes[1]
	if last.Name != "mallory" || last.Stake != 0 || last.Config.Builder.When != "pool.size >= 3" {
		t.Errorf("the leaving node is %+v, %+v", last, last.Config)
	}
	if p := topo.Nodes[0].Config.Peers; len(p) != 1 || p[0].Name != "mallory" {
		t.Errorf("alice's peers are %+v, want mallory", p)
	}
}

// A validator without keys is not part of the topology yet.
func TestOnlyLeavingValidators(t *testing.T) {
	in := input(spec(nil), "mallory")
	delete(in.Keys, "alice")
	topo, err := topology.New(in)
	if err != nil || len(topo.Nodes) != 1 || topo.Nodes[0].Name != "mallory" {
		t.Fatalf("the topology is %+v, %v", topo, err)
	}
}

func TestParamsOfDisabledFeatures(t *testing.T) {
	on := spec(func(s *v1alpha1.PosNetworkSpec) { s.Console.Enabled, s.Console.Guests = true, true })
	topo, err := topology.New(input(on))
	if err != nil {
		t.Fatal(err)
	}
	p := topo.Genesis.Params
	if !p.Faucet || p.FaucetMax != 1000 || !p.Guests || p.MaxGuests != 100 || p.MaxGuestBalance != 500 || p.MaxUnsignedPerSecond != 100 || p.BlockReward != 1 {
		t.Errorf("params with all features: %+v", p)
	}
	off := spec(func(s *v1alpha1.PosNetworkSpec) { s.Faucet.Enabled = ptr(false) })
	if topo, err = topology.New(input(off)); err != nil {
		t.Fatal(err)
	}
	p = topo.Genesis.Params
	if p.Faucet || p.FaucetMax != 0 || p.Guests || p.MaxGuests != 0 || p.MaxGuestBalance != 0 || p.MaxUnsignedPerSecond != 0 {
		t.Errorf("params without features: %+v", p)
	}
}

// Full nodes are nodes like all others, but not part of the genesis. A change of stake does not change
// the configuration, which would restart the node.
func TestFullNodes(t *testing.T) {
	build := func(stake int64) *topology.Topology {
		topo, err := topology.New(input(spec(func(s *v1alpha1.PosNetworkSpec) {
			s.Storage = v1alpha1.Storage{KeepBlocks: ptr(int64(5000)), Size: resource.MustParse("1Gi")}
			s.Validators = append(s.Validators,
				v1alpha1.Validator{Name: "api", Stake: stake, Replicas: ptr[int32](2)},
				v1alpha1.Validator{Name: "archive", Stake: stake, Storage: &v1alpha1.StorageOverride{Archive: true, Size: ptr(resource.MustParse("9Gi"))}})
		})))
		if err != nil {
			t.Fatal(err)
		}
		return topo
	}
	full, staked := build(0), build(7)
	if len(full.Genesis.Validators) != 1 || len(staked.Genesis.Validators) != 4 || len(full.Peers.Peers) != 4 {
		t.Errorf("the genesis has %d validators, or %d if all have a stake; there are %d peers", len(full.Genesis.Validators), len(staked.Genesis.Validators), len(full.Peers.Peers))
	}
	for i, want := range []struct {
		name string
		keep uint64
		size string
	}{{"alice", 5000, "1Gi"}, {"api", 5000, "1Gi"}, {"api-1", 5000, "1Gi"}, {"archive", 0, "9Gi"}} {
		n := full.Nodes[i]
		if n.Name != want.name || n.Config.Storage.KeepBlocks != want.keep || n.VolumeSize.String() != want.size {
			t.Errorf("%s keeps %d blocks on %s, want %+v", n.Name, n.Config.Storage.KeepBlocks, &n.VolumeSize, want)
		}
		if string(n.Config.Encode()) != string(staked.Nodes[i].Config.Encode()) {
			t.Errorf("the configuration of %s depends on its stake", n.Name)
		}
	}
}
