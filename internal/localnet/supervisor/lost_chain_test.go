//go:build unix

package supervisor_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/admin"
	"github.com/posnet/posnet/internal/localnet/lifecycle"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/testkits/await"
)

func wantLostChain(t *testing.T, err error) {
	t.Helper()
	if !errors.Is(err, lifecycle.ErrChainLost) {
		t.Fatalf("got the error %v, want a refusal to begin a second chain", err)
	}
}

func (s *supervised) deleteData(name string) {
	s.t.Helper()
	s.must(os.RemoveAll(filepath.Join(s.Dir.NodeDir(name), state.DataDir)))
}

// awaitHeight waits until a real node responds with at least a height.
func (s *supervised) awaitHeight(index int, height uint64) {
	s.t.Helper()
	await.NoError(s.t, "the height", func() error {
		status, err := admin.LastStatus(s.t.Context(), s.State().Nodes[index].Address)
		if err == nil && status.Height < height {
			return fmt.Errorf("it is %d", status.Height)
		}
		return err
	})
}

func (s *supervised) awaitProcess(isDone func(supervisor.ProcessState) bool) supervisor.ProcessState {
	s.t.Helper()

	var p supervisor.ProcessState
	await.NoError(s.t, "the first validator", func() error {
		if p = s.State().Processes[0]; !isDone(p) {
			return fmt.Errorf("its state is %+v", p.Validator)
		}
		return nil
	})

	return p
}

func TestNextRunNeedsData(t *testing.T) {
	for name, lose := range map[string]func(dir string) error{
		"deleted": os.RemoveAll,
		"emptied": func(dir string) error {
			return errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, ".DS_Store"), nil, 0o600))
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := startNetwork(t)
			n.must(errors.Join(n.Close(), lose(n.path("a", state.DataDir)), lose(n.path("b", state.DataDir))))
			wantLostChain(t, n.open())

			// A validator that joins does not have the chain either.
			n.options.Manifest = readManifest(t, `{validators: [{name: c, stake: 1}, {name: a, stake: 1}, {name: b, stake: 9}]}`)
			wantLostChain(t, n.open())
			n.awaitEvents("a", "first stop")
			n.awaitEvents("c", "")

			n.options.Reset = true
			n.must(n.open())
			n.awaitEvents("a", "first stop first")
		})
	}
}

func TestFailedFirstStartIsNoLoss(t *testing.T) {
	failing := filepath.Join(t.TempDir(), "failing")
	if err := os.WriteFile(failing, []byte("#!/bin/sh\nexit 1\n"), 0o700); err != nil {
		t.Fatal(err)
	}

	s := supervise(t, oneValidator, map[string]string{"a": failing})
	<-s.StartErrors()
	s.must(s.Close())

	next, err := supervisor.Start(supervisor.Options{
		Manifest: s.State().Manifest, Dir: filepath.Dir(s.Dir.Path()), Ports: ports.Config{Host: "127.0.0.1"}, IsDisposable: true,
	})
	s.must(err)
	defer next.Close()

	s.Supervisor = next
	s.awaitHeight(0, 0)
}

func TestStartNeedsData(t *testing.T) {
	s := supervise(t, oneValidator, stubs(t))
	s.must(s.Stop("a"))
	s.save("before")
	s.deleteData("a")

	err := s.Start("a")
	wantLostChain(t, err)
	if revert := strings.Index(err.Error(), "revert before"); revert < 0 || revert > strings.Index(err.Error(), "posnet reset") {
		t.Errorf("a reset deletes the last copy, but the advice is: %v", err)
	}
	if a := s.State().Processes[0]; a.IsSupervised || !a.Stopped {
		t.Errorf("a is not stopped: %+v", a)
	}

	s.revert("before")
	s.must(s.Start("a"))
}

func TestRestartAfterACrashNeedsData(t *testing.T) {
	s := supervise(t, oneValidator, stubs(t))
	a := s.awaitProcess(func(p supervisor.ProcessState) bool { return p.PID != 0 })

	s.deleteData("a")
	s.must(syscall.Kill(a.PID, syscall.SIGKILL))
	s.awaitProcess(func(p supervisor.ProcessState) bool { return errors.Is(p.ExitErr, lifecycle.ErrChainLost) })
}

func TestRolloutNeedsData(t *testing.T) {
	s := supervise(t, oneValidator, nil)
	s.awaitHeight(0, 0)
	s.deleteData("a")

	mentionsLostChain := func(w logs.Warning) bool { return strings.Contains(w.Text, lifecycle.ErrChainLost.Error()) }
	s.edit(func(spec *v1alpha1.PosNetworkSpec) { spec.LogLevel = "debug" })
	await.NoError(t, "the refusal", func() error {
		if _, isFound := s.findWarning(mentionsLostChain); !isFound {
			return errors.New("there is none")
		}
		return nil
	})
	if a := s.State().Processes[0]; a.History.Instance != "1" {
		t.Errorf("a has restarted: %+v", a)
	}
}

// a starts with an empty directory, and waits for b. That directory is then no copy of the chain.
func TestDataThatIsLostInTurn(t *testing.T) {
	for name, tt := range map[string]struct {
		rule   string
		height uint64
	}{
		"with blocks":    {"true", 1},
		"without blocks": {"false", 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := supervise(t, `{validators: [{name: a, stake: 1}, {name: b, stake: 9}], builder: {when: "`+tt.rule+`"}}`, nil)
			s.awaitHeight(1, tt.height)
			s.must(errors.Join(s.Stop("a"), s.Stop("b")))

			s.deleteData("a")
			s.must(s.Start("a"))
			s.awaitHeight(0, 0)

			s.deleteData("b")
			if tt.height == 0 {
				s.must(s.Start("b"))
				return
			}
			wantLostChain(t, s.Start("b"))
			s.must(s.Stop("a"))
			wantLostChain(t, s.Start("b"))

			s.must(s.Reset(supervisor.NewChain{}))
			if s.Dir.HadBlocks() {
				t.Error("the new chain counts as one with blocks")
			}
		})
	}
}
