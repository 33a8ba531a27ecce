//go:build unix

package supervisor_test

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/readiness"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/testkits/await"
)

func TestKeyHasOneProcess(t *testing.T) {
	n := startNetwork(t)

	n.must(n.Start("a"))
	n.edit(func(*v1alpha1.PosNetworkSpec) {})
	if starts := n.State().Processes[0].History.Instance; starts != "1" {
		t.Errorf("a was started %s times", starts)
	}
	if n.open() == nil {
		t.Error("the network runs twice")
	}

	n.must(n.Close())
	n.awaitEvents("a", "first stop")
	if n.Start("a") == nil {
		t.Error("a validator starts after the directory was unlocked")
	}

	n.must(n.open())
	n.awaitEvents("a", "first stop start")
	if !n.has("a", blocksDir) {
		t.Error("the next run has deleted the data")
	}
}

func TestWipeNeedsAStop(t *testing.T) {
	n := startNetwork(t)
	if err := n.Wipe("a"); err == nil || !n.has("a", state.DataDir) {
		t.Fatalf("a running validator is wiped, error %v", err)
	}

	n.must(n.Stop("a"))
	n.edit(func(*v1alpha1.PosNetworkSpec) {})
	if a := n.State().Nodes[0]; a.PID != 0 || !a.Stopped {
		t.Fatalf("a is not stopped: %+v", a)
	}

	n.must(n.Wipe("a"))
	if n.has("a", state.DataDir) || !n.has("a", "keys.json") || !n.has("b", state.DataDir) {
		t.Error("the wipe has not deleted exactly the data of a")
	}

	// Its keys have signed, so this is no first start.
	n.must(n.Start("a"))
	n.awaitEvents("a", "first start")
	if n.State().Nodes[0].Stopped {
		t.Error("a still counts as stopped")
	}
}

func TestCrash(t *testing.T) {
	n := startNetwork(t)

	await.NoError(t, "the kill of a", func() error {
		if pid := n.State().Nodes[0].PID; pid > 0 {
			return syscall.Kill(pid, syscall.SIGKILL)
		}
		return errors.New("it has no process")
	})
	n.awaitEvents("a", "first start")

	if p := n.State().Processes; p[0].History.Crashes != 1 || p[1].History.Crashes != 0 {
		t.Errorf("the processes are %+v", p)
	}
}

func TestPauseAndHibernate(t *testing.T) {
	n := startNetwork(t)

	n.edit(func(s *v1alpha1.PosNetworkSpec) { s.Paused, s.Hibernate = true, true })
	if n.Wipe("a") == nil {
		t.Error("a paused network has stopped a validator")
	}

	n.edit(func(s *v1alpha1.PosNetworkSpec) { s.Paused = false })
	n.awaitEvents("a", "first stop")
	if n.Start("a") == nil {
		t.Error("a validator of a hibernated network starts")
	}

	n.edit(func(s *v1alpha1.PosNetworkSpec) { s.Hibernate = false })
	n.awaitEvents("a", "first stop start")
}

func TestResetStopsTheOldChain(t *testing.T) {
	n := startNetwork(t)
	old := n.State().Network

	n.must(n.Reset(supervisor.NewChain{}))
	n.awaitEvents("a", "first stop first")
	if now := n.State().Network; now.ID == old.ID || now.Nodes[0].Key == old.Nodes[0].Key || n.has("a", blocksDir) {
		t.Error("the old chain is left")
	}

	n.must(n.Close())
	n.options.Reset = true
	n.must(n.open())
	n.awaitEvents("a", "first stop first stop first")
}

func TestLostKeys(t *testing.T) {
	n := startNetwork(t)
	old := n.State().Nodes[0].Key

	n.must(os.Remove(n.path("a", "keys.json")))
	if n.Start("a") == nil || n.has("a", "keys.json") {
		t.Fatal("a has new keys for its old data")
	}

	n.must(os.RemoveAll(n.path("a", "")))
	n.must(n.Start("a"))
	n.awaitEvents("a", "first stop first")
	if n.State().Nodes[0].Key == old {
		t.Error("a has its old key")
	}

	n.must(os.RemoveAll(n.path("b", "")))
	if err := n.Start("b"); err == nil || !strings.Contains(err.Error(), "no quorum without b") {
		t.Errorf("got %v", err)
	}
}

func TestLeavingValidatorsKeepTheirStorage(t *testing.T) {
	n := startNetwork(t)

	n.edit(func(s *v1alpha1.PosNetworkSpec) {
		s.Hibernate = true // so that they stay in the list
		s.Validators = s.Validators[1:]
		s.Validators[0].Name = "c"
	})

	if nodes := n.State().Nodes; len(nodes) != 3 || !nodes[1].IsArchive || nodes[2].IsArchive {
		t.Errorf("the nodes are %+v, want c, the archive a, and b", nodes)
	}
}

// A graceful shutdown could write to the directory of another network.
func TestLostDirectoryKillsValidators(t *testing.T) {
	n := startNetwork(t)

	n.must(os.Rename(n.Dir.Path(), n.Dir.Path()+".moved"))
	n.Close()
	n.awaitEvents("a", "first")
}

func TestSilentNetworkIsNotReady(t *testing.T) {
	n := startNetwork(t)

	err := n.Await(t.Context(), readiness.NewWait(""), time.Millisecond, func(error) {})
	if err == nil || !strings.Contains(err.Error(), "is not ready after") {
		t.Errorf("got %v", err)
	}
}
