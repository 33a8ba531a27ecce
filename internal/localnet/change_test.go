package localnet

import (
	"errors"
	"net"
	"reflect"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func isRunning(s v1alpha1.PosNetworkStatus) bool {
	return s.Phase == v1alpha1.PhaseRunning && s.Height > 2
}

func (f *testNetwork) mustDo(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// apply changes the spec, and waits until the network has it.
func (f *testNetwork) apply(change func(*v1alpha1.PosNetworkSpec)) {
	f.t.Helper()
	spec := f.Manifest().Spec
	change(&spec)
	f.mustDo(f.Apply(&spec))
	waitFor(f.t, func() bool { return f.State().Progress == "" }, "the manifest is applied")
}

func (f *testNetwork) pids() map[string]int {
	pids := map[string]int{}
	for _, v := range f.State().Nodes {
		pids[v.Name] = v.PID
	}
	return pids
}

func TestStopAndStartValidator(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, fourValidators, ""))
	f.awaitStatus("the network runs", isRunning)
	f.mustDo(f.Stop("d"))
	f.mustDo(f.Stop("d"))
	if d := f.State().Nodes[3]; d.PID != 0 || !d.Stopped {
		t.Errorf("after Stop, d is %+v", d)
	}
	at := f.last.Status.Height
	f.awaitStatus("the chain continues without d", func(s v1alpha1.PosNetworkStatus) bool {
		return s.OnlineStake == 80 && s.Height > at+5 && !s.ValidatorStatuses[3].Online
	})
	f.awaitStatus("the status counts d as missing", func(s v1alpha1.PosNetworkStatus) bool {
		return s.Phase == v1alpha1.PhaseDegraded && s.OnlineStake == 80 && s.FaultMargin == 13 && s.ReadyValidators == 3
	})
	f.mustDo(f.Start("d"))
	f.mustDo(f.Start("d"))
	f.awaitStatus("d is back", func(s v1alpha1.PosNetworkStatus) bool {
		return s.Phase == v1alpha1.PhaseRunning && s.OnlineStake == 100
	})
	if f.hasWarning("exited") {
		t.Errorf("warnings %q report a requested stop", f.warnings)
	}
	if err := f.Stop("e"); err == nil || err.Error() != `network alpha has no validator "e": must be one of a, b, c, d` {
		t.Errorf("error %v", err)
	}
	f.mustDo(f.Close())
	if err := f.Start("d"); !errors.Is(err, supervisor.ErrClosed) {
		t.Errorf("error %v after Close", err)
	}
}

// TestApply checks that a changed manifest changes stakes, members and rules of the running chain,
// and that only a changed rule restarts validators.
func TestApply(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, fourValidators, ""))
	f.awaitStatus("the network runs", isRunning)
	id, before := f.State().ID, f.pids()
	f.apply(func(s *v1alpha1.PosNetworkSpec) {
		s.Validators[0].Stake = 37
		s.Validators[3].Name = "e" // d leaves, e joins
	})
	f.awaitStatus("e replaces d", func(s v1alpha1.PosNetworkStatus) bool {
		v := s.ValidatorStatuses
		return s.TotalStake == 107 && s.OnlineStake == 107 && len(v) == 4 && v[0].EffectiveStake == 37 && v[3].Name == "e"
	})
	after := f.pids()
	if after["a"] != before["a"] || after["b"] != before["b"] || after["c"] != before["c"] {
		t.Errorf("a change of stakes restarted validators: %v, then %v", before, after)
	}

	f.mustDo(f.Stop("c"))
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Builder.When = "idle >= duration('70ms')" })
	restarted := f.pids()
	if restarted["a"] == after["a"] || restarted["b"] == after["b"] || restarted["e"] == after["e"] || restarted["c"] != 0 {
		t.Errorf("a changed rule must restart all running validators: %v, then %v", after, restarted)
	}
	f.mustDo(f.Start("c"))
	f.awaitStatus("all validators run", func(s v1alpha1.PosNetworkStatus) bool {
		return s.Phase == v1alpha1.PhaseRunning && s.OnlineStake == 107
	})
	if f.State().ID != id {
		t.Error("it is another network")
	}
}

func TestApplyRejectsImmutableFields(t *testing.T) {
	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 5}]", ""))
	spec := f.Manifest().Spec
	spec.Faucet.MaxAmount++
	spec.Validators[0].Stake = 6
	if err := f.Apply(&spec); err == nil || !strings.Contains(err.Error(), "spec.faucet.maxAmount was ") {
		t.Errorf("error %v", err)
	}
	if s := f.Manifest().Spec.Validators[0].Stake; s != 5 {
		t.Errorf("the rejected manifest changed the stake to %d", s)
	}
	spec = f.Manifest().Spec
	spec.Builder.When = "pool.size >"
	if err := f.Apply(&spec); err == nil || !strings.Contains(err.Error(), "spec.builder.when") {
		t.Errorf("error %v", err)
	}
	f.awaitStatus("the network runs", isRunning)
}

func TestPauseAndHibernateWhileRunning(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 5}]", ""))
	f.awaitStatus("the network runs", isRunning)
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Paused, s.Validators[0].Stake = true, 6 })
	at := f.last.Status.Height
	f.awaitStatus("the chain continues unchanged", func(s v1alpha1.PosNetworkStatus) bool {
		return s.Phase == v1alpha1.PhasePaused && s.Height > at+5 && s.TotalStake == 5
	})
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Paused = false })
	f.awaitStatus("the stake is 6", func(s v1alpha1.PosNetworkStatus) bool { return s.TotalStake == 6 })

	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
	if a := f.State().Nodes[0]; a.PID != 0 {
		t.Errorf("a hibernated network has validator %+v", a)
	}
	f.awaitStatus("the network is hibernated", func(s v1alpha1.PosNetworkStatus) bool { return s.Phase == v1alpha1.PhaseHibernated })
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	f.awaitStatus("the network runs again", isRunning)
}

// TestFailedResetKeepsTheNetwork checks that a reset deletes nothing if the manifest has no valid network.
func TestFailedResetKeepsTheNetwork(t *testing.T) {
	occupied, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer occupied.Close()
	onOccupiedPort := func(o *supervisor.Options) { o.Ports.Console = occupied.Addr().(*net.TCPAddr).Port }
	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 5}]", ""), onOccupiedPort)
	f.awaitStatus("the network runs", isRunning)
	before := f.State().Network
	for want, change := range map[string]func(*v1alpha1.PosNetworkSpec){
		"is the account dev0 of devAccounts": func(s *v1alpha1.PosNetworkSpec) {
			s.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 1, Balance: 1}
			s.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: topology.DevKey(0).Public().String(), Balance: 1}}
		},
		"--console-port": func(s *v1alpha1.PosNetworkSpec) { s.Console.Enabled = true },
	} {
		spec := f.Manifest().Spec
		change(&spec)
		if err := f.Reset(supervisor.NewChain{Spec: &spec}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
		after := f.State().Network
		if after.ID != before.ID || len(after.Nodes) != 1 || after.Nodes[0].PID != before.Nodes[0].PID {
			t.Fatalf("a failed reset of %+v leads to %+v", before, after)
		}
	}
}

func TestReset(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 5}, {name: b, stake: 4}]", ""))
	f.awaitStatus("the network runs", isRunning)
	before := f.State().Network
	spec := f.Manifest().Spec
	spec.Faucet.MaxAmount++ // immutable on the running chain
	f.mustDo(f.Reset(supervisor.NewChain{Spec: &spec}))
	after := f.State().Network
	if after.ID == before.ID || after.Nodes[1].Address != before.Nodes[1].Address {
		t.Errorf("a reset of %+v leads to %+v", before, after)
	}
	f.awaitStatus("the new network runs", func(s v1alpha1.PosNetworkStatus) bool { return isRunning(s) && s.TotalStake == 9 })
	f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Validators[1].Stake = 5 })
	f.awaitStatus("the authority is that of the new network", func(s v1alpha1.PosNetworkStatus) bool { return s.TotalStake == 10 })
}

// A network returns to saved accounts. The manifest still fits, although the balances differ.
func TestRestoreSnapshot(t *testing.T) {
	t.Parallel()

	m := testManifest(t, "[{name: a, stake: 5}]", "")
	m.Spec.Ledger.DevAccounts = &v1alpha1.DevAccounts{Count: 2, Balance: 100}
	m.Spec.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: topology.DevKey(2).Public().String(), Balance: 7}}
	f := startTestNetwork(t, m)
	transfer := func(nonce uint64) {
		t.Helper()
		c, err := client.Dial(t.Context(), f.State().Nodes[0].Address, client.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		r := &types.Record{Type: types.Transfer, Sender: types.KeyedAccount(topology.DevKey(2).Public()), Receiver: types.KeyedAccount(topology.DevKey(1).Public()), Amount: 3, Nonce: nonce}
		f.mustDo(c.Merge(t.Context(), r.Sign(f.State().ID, topology.DevKey(2))))
		waitFor(t, func() bool {
			status, err := c.Record(t.Context(), r.ID())
			return err == nil && status.State == message.Committed
		}, "the transfer is in a block")
	}
	snapshot := func() *genesis.Snapshot {
		t.Helper()
		s, err := supervisor.FetchSnapshot(t.Context(), f.State().Network)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	f.awaitStatus("the network runs", isRunning)
	transfer(0)
	saved := snapshot()
	transfer(1)
	if reflect.DeepEqual(snapshot().Accounts, saved.Accounts) {
		t.Fatal("the second transfer changes no account")
	}
	f.mustDo(f.Reset(supervisor.NewChain{Snapshot: saved}))
	f.awaitStatus("the new network runs", isRunning)
	if f.State().ID == saved.Network {
		t.Error("the new network has the id of the old one")
	}
	f.mustDo(f.Apply(&f.Manifest().Spec))
	transfer(1) // continues the nonces of the snapshot
}
