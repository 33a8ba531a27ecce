package localnet

import (
	"encoding/json"
	"strconv"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/mining"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/commands"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/testkits/edittest"
)

// TestEditsComplete makes each edit like posnet set, and reverts it like a saved manifest. The simulator checks the times.
func TestEditsComplete(t *testing.T) {
	t.Parallel()

	for _, tt := range edittest.Sample(t,
		"consensus.minBlockInterval=50s/busy/plain", "builder.when=manual/halted/plain",
		"validators.name=erin/manual/staking", "validators.stake=25/halted/plain",
		"hibernate=true/busy/staking", "hibernate=true/halted/plain",
	) {
		t.Run(tt.String(), func(t *testing.T) {
			t.Parallel()

			before, after := tt.Manifests(t)
			edit, _, err := manifest.ParseEdit(tt.Settings())
			e := startEditor(t, before)
			e.must(err)

			for _, name := range tt.Chain.Stopped {
				e.must(e.Stop(name))
			}
			e.set(after, edit)

			e.must(e.network.Apply(&before.Spec))
			e.set(before)
		})
	}
}

// editor is a user who follows the advice of posnet set.
type editor struct {
	admin.Handlers
	network *supervisor.Supervisor
	t       *testing.T
}

func startCommands(t *testing.T, n *supervisor.Supervisor) admin.Handlers {
	c := commands.Start(t.Context(), n, commands.Source{})
	t.Cleanup(c.Close)

	return c.Handlers()
}

func startEditor(t *testing.T, m *v1alpha1.PosNetwork) editor {
	n := startNetwork(t, t.TempDir(), m)
	e := editor{Handlers: startCommands(t, n), network: n, t: t}

	e.must(awaitReady(t.Context(), n, "", testTimeout))
	return e
}

func (e editor) must(err error) {
	e.t.Helper()

	if err != nil {
		e.t.Fatal(err)
	}
}

// set applies edits, and compares processes and chain with a manifest.
func (e editor) set(want *v1alpha1.PosNetwork, edits ...json.RawMessage) {
	e.must(e.Set(e.t.Context(), admin.Settings{Edits: edits}, e.followAdvice))

	processes := e.network.State().Processes
	if len(processes) != len(want.Spec.Validators) {
		e.t.Fatalf("there are %d validators, want %d", len(processes), len(want.Spec.Validators))
	}
	for _, p := range processes {
		if mustRun := !want.Spec.Hibernate && !p.Stopped; p.IsSupervised != mustRun || p.IsOutdated {
			e.t.Errorf("%s is %+v", p.Name, p)
		}
	}

	stakes := storedStakes(e.network).Upcoming
	for _, v := range want.Spec.Validators {
		if want.Spec.Staking == nil && stakes[v.Name] != uint64(v.Stake) {
			e.t.Errorf("%s has a stake of %d on the chain, want %d", v.Name, stakes[v.Name], v.Stake)
		}
	}
}

func (e editor) followAdvice(p admin.SetProgress) {
	for _, args := range edittest.AdvisedCommands(p.State) {
		e.t.Log(p.State)

		switch args[0] {
		case "start":
			e.must(e.Start(args[1]))
		case "mine":
			blocks, err := strconv.ParseUint(args[1], 10, 64)
			e.must(err)
			e.must(e.Mine(e.t.Context(), blocks, func(mining.Progress) {}))
		}
	}
}
