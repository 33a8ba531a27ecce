package localnet

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
)

// A node reads the fault file before it responds to polls, so a starting one can have a fault that no poll has shown.
func TestClearWaitsForStartingNode(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, fourValidators, ""))
	f.awaitStatus("the network runs", func(s v1alpha1.PosNetworkStatus) bool { return s.Phase == v1alpha1.PhaseRunning })

	d := startCommands(t, f.Supervisor).Faults
	if _, err := d.Add(t.Context(), "delay 50ms", time.Hour); err != nil {
		t.Fatal(err)
	}

	if err := f.Stop("d"); err != nil {
		t.Fatal(err)
	}
	if err := f.Start("d"); err != nil {
		t.Fatal(err)
	}

	// Start returns before the process exists. Until then, d cannot have read the file.
	waitFor(t, func() bool { return f.pids()["d"] != 0 }, "d has a process")

	start := time.Now()
	if err := d.Clear(t.Context(), ""); err != nil {
		t.Fatal(err)
	}

	waited := time.Since(start)
	status, err := admin.LastStatus(t.Context(), f.State().Nodes[3].Address)
	if isConfirmed := err == nil && status.Faults == nil; !isConfirmed && waited < lifecycle.SilenceTimeout {
		t.Error("the faults count as ended, although d runs and has not responded")
	}
}

// The chain is young, so the validator can stand in for the stopped archive.
func TestWipedArchiveIsRestored(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, "[{name: a, stake: 1}, {name: keeper, stake: 0, replicas: 2, storage: {archive: true}}]", ""))
	f.awaitStatus("the network runs", isRunning)
	f.mustDo(f.Stop("keeper-1"))

	d := startCommands(t, f.Supervisor).Faults
	waitFor(t, func() bool {
		_, err := d.Check(t.Context(), "wipe keeper")
		return err == nil
	}, "the wipe is allowed")

	status, err := d.Add(t.Context(), "wipe keeper", time.Minute)
	if err != nil || status.Message != "restarted without data, and restored by the others" {
		t.Errorf("got %q, %v", status.Message, err)
	}
}
