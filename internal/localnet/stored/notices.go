package stored

import (
	"fmt"
	"strings"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/plan"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/genesis"
)

// KeptSettings names the settings with which the built-in network differs from a new one. No file shows them.
func KeptSettings(g *genesis.Genesis, spec *v1alpha1.PosNetworkSpec, c admin.CommandLines) (notices []string) {
	builtin, err := BuiltinManifest()
	if err != nil {
		return nil
	}

	builtin, _ = ForExistingChain(c.Dir(), builtin) // the genesis of an older release is no edit
	builtin.Spec.API = spec.API

	differences, err := plan.Differences(&builtin.Spec, spec)
	if err != nil || len(differences) == 0 {
		return nil
	}

	advice := fmt.Sprintf("to undo them, run %s, and start it again with --sample dev", c.InDir("down", "dev"))
	if changes, err := topology.ImmutableChanges(g, builtin.Name, &builtin.Spec); err != nil || changes != "" {
		advice = "to undo them and delete the chain, run " + c.InDir("reset", "dev")
	}
	return []string{fmt.Sprintf("the built-in network keeps the settings of its last run (%s): %s",
		strings.Join(differences, ", "), advice)}
}

// ChangedMembers names the nodes in which a start differs from the last run, as when it undoes posnet set.
func ChangedMembers(d *state.NetworkDir, m *v1alpha1.PosNetwork, source string, c admin.CommandLines) (notices []string) {
	last, err := Manifest(d)
	if err != nil {
		return nil
	}

	if names, undo := lifecycle.RemovedPruningNodes(&last.Spec, &m.Spec); len(names) > 0 {
		notices = append(notices, fmt.Sprintf("%s removes %s, which the last run had: to undo that, run %s",
			source, strings.Join(names, " and "), c.Command("set", undo)))
	}
	for _, name := range plan.AddedValidators(&last.Spec, &m.Spec) {
		notices = append(notices, fmt.Sprintf("%s adds %s, which the last run lacked: to undo that, run %s",
			source, name, c.Command("set", "--remove", name)))
	}

	return notices
}

// UnusedSnapshot warns if the snapshot of a spec is not the one from which the chain started.
func UnusedSnapshot(g *genesis.Genesis, spec *v1alpha1.PosNetworkSpec, all manifest.Snapshots, c admin.CommandLines) (notices []string) {
	s := all[spec.Ledger.Snapshot]
	if s == nil || g.Origin == nil {
		return nil
	}
	if s.Network == g.Origin.Network && s.Height == g.Origin.Height {
		return nil
	}

	return []string{fmt.Sprintf("snapshot %s is not used, because the network continues its chain: start from it with %s",
		spec.Ledger.Snapshot, c.InDir("reset", g.Name))}
}
