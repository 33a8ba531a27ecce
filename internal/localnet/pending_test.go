package localnet

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// After each way to restart nodes, a pending record is still in the pools, or the user was told that it is not.
func TestPendingRecordIsKeptOrReported(t *testing.T) {
	const single, pair = "[{name: a, stake: 1}]", "[{name: a, stake: 1}, {name: b, stake: 1}]"

	rollOut := func(f *testNetwork) { f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Builder.MaxRecords-- }) }
	hibernate := func(f *testNetwork) {
		f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = true })
		f.apply(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	}
	rollOutAlone := func(f *testNetwork) {
		f.mustDo(f.Stop("b"))
		waitFor(f.t, func() bool {
			s, err := admin.LastStatus(f.t.Context(), f.State().Nodes[0].Address)
			return err == nil && s.Peers == 0
		}, "a has no peer")
		rollOut(f)
	}

	for name, tt := range map[string]struct {
		validators string
		restart    func(*testNetwork)
		isKept     bool
	}{
		"rollout":                  {fourValidators, rollOut, true},
		"rollout of two":           {pair, rollOut, true},
		"rollout with a full node": {"[{name: a, stake: 1}, {name: b, stake: 0}]", rollOut, true},
		"rollout of one":           {single, rollOut, false},
		"the other one is stopped": {"[{name: a, stake: 9}, {name: b, stake: 1}]", rollOutAlone, false},
		"hibernation":              {pair, hibernate, false},
	} {
		t.Run(name, func(t *testing.T) {
			m := testManifest(t, tt.validators, "")
			m.Spec.Builder.When = "manual"
			f := startTestNetwork(t, m)
			f.addPendingRecord()

			tt.restart(f)
			f.mustDo(awaitReady(t.Context(), f.Supervisor, "", testTimeout))

			isKept := supervisor.CountPending(f.State().Nodes) == 1
			if isKept != tt.isKept || f.hasWarning("drops 1 pending record") == isKept {
				t.Errorf("the record is kept: %v; the warnings are %q", isKept, f.warnings)
			}
		})
	}
}

// The mint is in a block, but stays in the pool of b.
func TestPoolOfCutOffNodeDoesNotCount(t *testing.T) {
	t.Parallel()
	ctx := t.Context()

	m := testManifest(t, "[{name: a, stake: 9}, {name: b, stake: 1}]", "")
	m.Spec.Builder.When = "manual"
	f := startTestNetwork(t, m)
	f.addPendingRecord()

	commands := startCommands(t, f.Supervisor)
	_, err := commands.Faults.Add(ctx, "disconnect b", time.Minute)
	f.mustDo(err)
	f.mustDo(commands.Mine(ctx, 1, func(mining.Progress) {}))

	nodes := f.State().Nodes
	if all, alone := supervisor.CountPending(nodes), supervisor.CountPending(nodes[1:]); all != 0 || alone != 1 {
		t.Errorf("%d records wait in the network, and %d at b; want 0 and 1", all, alone)
	}
	f.mustDo(commands.Advance(ctx, 24*time.Hour, 1, func(mining.Progress) {}))
}

// addPendingRecord returns when all nodes have it.
func (f *testNetwork) addPendingRecord() {
	f.t.Helper()
	ctx := f.t.Context()
	f.mustDo(awaitReady(ctx, f.Supervisor, "", testTimeout))

	c, err := client.Dial(ctx, f.State().Nodes[0].Address, client.Options{})
	f.mustDo(err)
	defer c.Close()
	f.mustDo(c.Merge(ctx, client.Mint(types.KeyedAccount(topology.DevKey(0).Public()), 5)))

	for _, node := range f.State().Nodes {
		waitFor(f.t, func() bool { return admin.CountPending(ctx, []string{node.Address}) == 1 }, node.Name+" has the record")
	}
}
