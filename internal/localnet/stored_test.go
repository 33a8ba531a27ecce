package localnet

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/stored"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/node/config"
)

// TestDevContinuesItsGenesis checks the chain of a release whose built-in network had other rules.
func TestDevContinuesItsGenesis(t *testing.T) {
	dir := t.TempDir()
	old := testManifest(t, "[{name: a, stake: 5}]", "  ledger: {blockReward: 7}")
	old.Name = "dev"
	r := testRunOptions(t, dir, old, 1)
	r.AllowedHosts = []string{"null"}
	mustRun(t, r)

	spec := mustRun(t, testRunOptions(t, dir, nil, 2)).Spec
	if *spec.Ledger.BlockReward != 7 || len(spec.API.AllowedHosts) > 0 {
		t.Errorf("the chain continues with %+v", spec)
	}

	if m, err := stored.DevManifest(dir, true); err != nil || len(m.Spec.Validators) != 4 {
		t.Errorf("a reset uses %+v, error %v", m, err)
	}
}

// TestFirstStartIsDeclaredOnce checks that a validator with a quorum of its own does not begin a second chain
// after it has lost its data.
func TestFirstStartIsDeclaredOnce(t *testing.T) {
	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 9}, {name: b, stake: 1}]", ""))
	file := filepath.Join(f.Dir.Path(), "a", config.FirstStartFile)
	declaration, err := os.ReadFile(file)
	if !strings.Contains(string(declaration), f.State().Nodes[0].Key.String()) {
		t.Fatalf("the first start is declared as %q, error %v", declaration, err)
	}
	f.mustDo(awaitReady(t.Context(), f.Supervisor, "", testTimeout))

	f.mustDo(f.Stop("a"))
	f.mustDo(f.Stop("b"))
	if !stored.IsMissing(file) {
		t.Error("the declaration outlives the first process")
	}

	f.mustDo(os.WriteFile(file, declaration, 0o600)) // as if posnet up had been killed
	f.mustDo(os.RemoveAll(filepath.Join(f.Dir.Path(), "a", "data")))
	f.mustDo(f.Start("a"))
	f.mustDo(awaitReady(t.Context(), f.Supervisor, "a", testTimeout))
	if list, err := os.ReadFile(file); string(list) != string(config.FirstStart{}.Encode()) {
		t.Errorf("the second start is declared as %q, error %v", list, err)
	}

	if err := awaitReady(t.Context(), f.Supervisor, "", time.Millisecond); err == nil {
		t.Error("the network is ready without a quorum")
	}
}

func TestLostValidatorCountsWithEffectiveStake(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	mustRun(t, testRunOptions(t, dir, testManifest(t, "[{name: a, stake: 70}, {name: b, stake: 30}]", ""), 1))

	const lowered = "[{name: a, stake: 10}, {name: b, stake: 30}]"
	m := testManifest(t, lowered, "")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}

	n := startNetwork(t, dir, testManifest(t, lowered, "  paused: true")) // the chain keeps its stakes
	must(n.Close())
	home := filepath.Join(n.Dir.Path(), "a")
	backup := filepath.Join(dir, "backup")
	must(os.Rename(home, backup))

	_, err := Up(t.Context(), testRunOptions(t, dir, m, 1))
	if err == nil || !strings.Contains(err.Error(), "no quorum without a") || !stored.IsMissing(home) {
		t.Fatalf("before the lower stake is effective: %v", err)
	}

	must(os.Rename(backup, home))
	n = startNetwork(t, dir, m)
	waitFor(t, func() bool {
		return storedStakes(n).Effective["a"] == 10
	}, "the lower stake is effective")
	must(n.Close())

	must(os.RemoveAll(home))
	must(startNetwork(t, dir, m).Close())
}

// The first built-in network allowed no data in transfers.
func TestOlderBuiltinNetworkIsNotEdited(t *testing.T) {
	for rule, isEdited := range map[string]bool{"pool.size >= 1": false, "manual": true} {
		old, err := stored.BuiltinManifest()
		if err != nil {
			t.Fatal(err)
		}
		old.Spec.Ledger.MaxDataBytes = nil
		old.Spec.Builder.When = rule

		var said strings.Builder
		r := testRunOptions(t, t.TempDir(), old, 0)
		r.Use = func(context.Context, string) error { return nil }
		mustRun(t, r)
		r.Manifest = nil
		r.Err = &said
		mustRun(t, r)

		if text := said.String(); strings.Contains(text, "to undo them, run") != isEdited || strings.Contains(text, "maxDataBytes") {
			t.Errorf("with the rule %s, the start says %q", rule, text)
		}
	}
}

func storedStakes(n *supervisor.Supervisor) lifecycle.Stakes {
	s := n.State()

	return stored.Stakes(n.Dir, s.Genesis, s.ID)
}

// TestOldDefaultKeepsAllBlocks continues networks that have stored the default of release 0.8.0, or a choice of the user.
func TestOldDefaultKeepsAllBlocks(t *testing.T) {
	for name, c := range map[string]struct {
		stored, declared int64
		isNamedWithFile  bool
		want             int64
	}{
		"the old default":         {100_000, 100_000, false, 0},
		"named with -f":           {100_000, 100_000, true, 0},
		"another value":           {5000, 100_000, false, 5000},
		"the same value, but set": {100_000, 0, false, 100_000},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			old := testManifest(t, "[{name: a, stake: 5}]", fmt.Sprintf("  storage: {keepBlocks: %d}", c.stored))
			old.Name = "dev"
			mustRun(t, testRunOptions(t, dir, old, 1))

			declared := fmt.Appendf(nil, `{"keepBlocks": %d}`, c.declared)
			if err := os.WriteFile(filepath.Join(dir, "dev", state.RetentionFile), declared, 0o600); err != nil {
				t.Fatal(err)
			}

			r := testRunOptions(t, dir, nil, 1)
			if c.isNamedWithFile {
				r.Manifest = old
				r.Source = filepath.Join(dir, "dev", state.ManifestFile)
			}
			if got := *mustRun(t, r).Spec.Storage.KeepBlocks; got != c.want {
				t.Errorf("it keeps %d blocks, want %d", got, c.want)
			}
		})
	}
}
