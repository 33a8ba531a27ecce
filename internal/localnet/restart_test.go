package localnet

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// testNetwork is a running network with its status and warnings.
type testNetwork struct {
	*supervisor.Supervisor
	t       *testing.T
	watcher *watch.Watcher
	last    *watch.Snapshot

	mu       sync.Mutex
	warnings []string
}

func startTestNetwork(t *testing.T, m *v1alpha1.PosNetwork, options ...func(*supervisor.Options)) *testNetwork {
	t.Helper()
	f := &testNetwork{t: t, watcher: watch.New(time.Now())}
	t.Cleanup(f.watcher.Close)
	r := testRunOptions(t, t.TempDir(), m, 0)
	r.Warn = func(w logs.Warning) {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.warnings = append(f.warnings, w.Node+": "+w.Text)
	}
	for _, set := range options {
		set(&r.Options)
	}
	var err error
	if f.Supervisor, err = supervisor.Start(r.Options); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

func (f *testNetwork) awaitStatus(what string, holds func(v1alpha1.PosNetworkStatus) bool) {
	f.t.Helper()
	waitFor(f.t, func() bool {
		f.last = f.watcher.Poll(f.t.Context(), f.State().Network)
		return holds(f.last.Status)
	}, what)
}

func (f *testNetwork) hasWarning(text string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.ContainsFunc(f.warnings, func(w string) bool { return strings.Contains(w, text) })
}

// kill sends SIGKILL to the process of a validator.
func (f *testNetwork) kill(i int) {
	f.t.Helper()
	p, err := os.FindProcess(f.State().Nodes[i].PID)
	if err == nil {
		err = p.Kill()
	}
	if err != nil {
		f.t.Fatal(err)
	}
}

// TestKilledValidatorRestarts checks that a killed validator restarts and catches up.
func TestKilledValidatorRestarts(t *testing.T) {
	t.Parallel()

	f := startTestNetwork(t, testManifest(t, fourValidators, ""))
	f.awaitStatus("the network runs", func(s v1alpha1.PosNetworkStatus) bool { return s.Phase == v1alpha1.PhaseRunning && s.Height > 2 })

	killed := f.pids()["d"]
	f.kill(3)
	f.awaitStatus("d has a new process", func(v1alpha1.PosNetworkStatus) bool {
		pid := f.pids()["d"]
		return pid != 0 && pid != killed
	})
	at := f.last.Status.Height
	f.awaitStatus("d is back and has new blocks", func(s v1alpha1.PosNetworkStatus) bool {
		return s.Phase == v1alpha1.PhaseRunning && s.ValidatorStatuses[3].Height > at+2
	})
	if !f.hasWarning("d: the validator exited: signal: killed; it restarts in 1s") {
		t.Errorf("warnings %q do not report the exit", f.warnings)
	}

	list := f.State().Processes[3].Transitions
	if len(list) != 3 || list[1].IsStart || !list[2].IsStart || list[2].Time.Sub(list[1].Time) < lifecycle.MinRestartDelay {
		t.Errorf("the transitions are %+v, want a start, an exit and a start after the delay", list)
	}
}

// TestStopDuringFailingStart checks that the failure of a start is not reported by a command that interrupts it.
func TestStopDuringFailingStart(t *testing.T) {
	t.Parallel()

	o := testRunOptions(t, t.TempDir(), testManifest(t, "[{name: a, stake: 1}]", ""), 0).Options
	o.Programs = map[string]string{"a": filepath.Join(t.TempDir(), "no-program.exe")}
	if err := os.WriteFile(o.Programs["a"], []byte("text"), 0o700); err != nil {
		t.Fatal(err)
	}

	n, err := supervisor.Start(o)
	if err != nil {
		t.Fatal(err)
	}

	// Start returns before its attempt has failed, so the next command often interrupts that attempt.
	for range 20 {
		if err := errors.Join(n.Stop("a"), n.Start("a"), n.Start("a")); err != nil {
			t.Error(err)
			break
		}
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
}
