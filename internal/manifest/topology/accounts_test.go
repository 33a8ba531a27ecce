package topology_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/types"
)

// The keys of dev accounts never change: programs and documents contain them.
func TestDevKeys(t *testing.T) {
	seed := topology.DevKey(0).Seed()
	if got, want := types.Hash(seed).String(), "d6d593a25338ebc3b4c3008c5069cf60c2a830cbe89ef6b7550bf6257bafdac4"; got != want {
		t.Errorf("the secret of dev0 is %s, want %s", got, want)
	}
	for name, want := range map[string]int{"dev0": 0, "dev99": 99, "dev100": -1, "dev": -1, "dev-1": -1, "dev01": -1, "0": -1, "alice": -1} {
		key, ok := topology.DevKeyByName(name)
		if ok != (want >= 0) || ok && key.Public() != topology.DevKey(want).Public() {
			t.Errorf("%s: %v, %v", name, key, ok)
		}
	}
}

func TestDevAccounts(t *testing.T) {
	topo, err := topology.New(input(spec(func(s *v1alpha1.PosNetworkSpec) {
		s.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 3, Balance: 70}
		s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: key("rich").String(), Balance: 5}}
	})))
	if err != nil {
		t.Fatal(err)
	}
	want := []genesis.Account{
		{Account: types.KeyedAccount(topology.DevKey(0).Public()), Balance: 70}, {Account: types.KeyedAccount(topology.DevKey(1).Public()), Balance: 70},
		{Account: types.KeyedAccount(topology.DevKey(2).Public()), Balance: 70}, {Account: types.KeyedAccount(key("rich")), Balance: 5},
	}
	if got := topo.Genesis.Accounts; len(got) != len(want) {
		t.Fatalf("the accounts are %v, want %v", got, want)
	}
	for i, got := range topo.Genesis.Accounts {
		if got != want[i] {
			t.Errorf("account %d is %v, want %v", i, got, want[i])
		}
	}
}

func TestRestoreIsExact(t *testing.T) {
	const emptied = "bc70b89d-4521-454c-bebc-6c2456074bf2"
	saved := []genesis.Account{{Account: types.KeyedAccount(key("receiver")), Balance: 500}}

	for name, tt := range map[string]struct {
		named             string // in the spec
		isOwn, isRestored bool
	}{
		"reset":                          {isOwn: true, isRestored: true},
		"reset to another network":       {isRestored: true},
		"reset of a fork":                {named: "monday", isRestored: true},
		"created again with its own one": {named: "monday", isOwn: true},
	} {
		t.Run(name, func(t *testing.T) {
			in := input(spec(func(s *v1alpha1.PosNetworkSpec) {
				s.Ledger.OpenAccounts = true
				s.Ledger.Snapshot = tt.named
				s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: emptied, Balance: 500}}
			}))
			in.Restore = tt.isRestored
			in.Snapshot = &genesis.Snapshot{Origin: genesis.Origin{Name: "other"}, Accounts: saved}
			if tt.isOwn {
				in.Snapshot.Name = in.Name
			}

			topo, err := topology.New(in)
			if err != nil {
				t.Fatal(err)
			}
			g := topo.Genesis
			if !slices.Equal(g.Accounts, saved) {
				t.Errorf("the accounts are %v, want %v", g.Accounts, saved)
			}
			if changes, err := topology.ImmutableChanges(g, in.Name, in.Spec); changes != "" || err != nil {
				t.Errorf("the network does not start again: %s, %v", changes, err)
			}

			// Stored networks can have a genesis with the accounts of the spec, too.
			specified, _ := topology.Accounts(in.Name, in.Spec, nil)
			g.Accounts = append(g.Accounts, specified...)
			g.Origin.Snapshot = tt.named
			if changes, err := topology.ImmutableChanges(g, in.Name, in.Spec); changes != "" || err != nil {
				t.Errorf("a stored network does not start again: %s, %v", changes, err)
			}

			in.Spec.Ledger.Snapshot = "tuesday"
			if changes, _ := topology.ImmutableChanges(g, in.Name, in.Spec); changes == "" {
				t.Error("another snapshot is not reported as a change")
			}
		})
	}
}

func TestVersion0Continues(t *testing.T) {
	valid := key("rich").String()
	invalid := strings.Repeat("ff", 32)
	in := input(spec(func(s *v1alpha1.PosNetworkSpec) {
		s.Storage.KeepBlocks = new(int64(100_000))
		s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: valid, Balance: 5}}
	}))
	topo, err := topology.New(in)
	if err != nil {
		t.Fatal(err)
	}

	in.Spec.Ledger.Accounts[0].Account = invalid
	if _, err := topology.New(in); err == nil {
		t.Error("a new network has an invalid key")
	}

	text := strings.Replace(string(topo.Genesis.Encode()), valid, invalid, 1)
	text = regexp.MustCompile(`"(protocolVersion|maxUnsignedPerSecond)": \d+,`).ReplaceAllString(text, "")
	if in.Existing, err = genesis.Parse([]byte(text)); err != nil {
		t.Fatal(err)
	}
	if changes, err := topology.ImmutableChanges(in.Existing, in.Name, in.Spec); changes != "" || err != nil {
		t.Errorf("got the changes %q, %v", changes, err)
	}

	if topo, err = topology.New(in); err != nil {
		t.Fatal(err)
	}
	if keep := topo.Nodes[0].Config.Storage.KeepBlocks; keep != 0 {
		t.Errorf("the nodes keep %d blocks, want all", keep)
	}
}

// A clock and the snapshot of an earlier release have nanoseconds.
func TestTimesOfNewGenesisAreRoundedUp(t *testing.T) {
	in := input(spec(func(*v1alpha1.PosNetworkSpec) {}))
	whole := in.Time.RoundUp()
	in.Time = whole + 1

	for saved, start := range map[types.Time]types.Time{
		whole.Add(-time.Minute): whole,
		whole.Add(time.Minute):  whole.Add(time.Minute + ledger.UnsignedMaxLead + time.Microsecond),
	} {
		in.Snapshot = &genesis.Snapshot{Origin: genesis.Origin{Name: "original", Time: saved + 1}}
		topo, err := topology.New(in)
		if err != nil {
			t.Fatal(err)
		}

		g := topo.Genesis
		if g.Origin.Time != saved.Add(time.Microsecond) || g.Time != start.Add(time.Microsecond) {
			t.Errorf("at %s, a snapshot of %s gives a genesis of %s with an origin of %s", in.Time, saved+1, g.Time, g.Origin.Time)
		}
	}
}
