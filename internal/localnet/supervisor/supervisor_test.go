package supervisor_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/ports"
	"github.com/posnet/posnet/internal/localnet/supervisor"
	"github.com/posnet/posnet/internal/testkits/await"
)

// These tests check that the supervisor acts on the decisions of package lifecycle, and what its reverts and resets
// restore and forget. Most validators are stubs that only record their starts and stops, so that they are quick enough for
// the first tier.

// supervised is a network without the commands around its supervisor. Those would wait for stubs to become ready.
type supervised struct {
	*supervisor.Supervisor
	t *testing.T

	mu       sync.Mutex
	warnings []logs.Warning
}

// supervise starts a network. Its validators without a program are real nodes.
func supervise(t *testing.T, spec string, programs map[string]string) *supervised {
	t.Parallel()

	s := &supervised{t: t}
	warn := func(w logs.Warning) {
		s.mu.Lock()
		defer s.mu.Unlock()

		s.warnings = append(s.warnings, w)
	}

	var err error
	s.Supervisor, err = supervisor.Start(supervisor.Options{
		Manifest: readManifest(t, spec), Dir: t.TempDir(), Ports: ports.Config{Host: "127.0.0.1"},
		Programs: programs, Warn: warn, IsDisposable: true,
	})
	s.must(err)
	t.Cleanup(func() { s.Close() })

	return s
}

func (s *supervised) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *supervised) spec() *v1alpha1.PosNetworkSpec { return s.State().Manifest.Spec.DeepCopy() }

func (s *supervised) edit(change func(*v1alpha1.PosNetworkSpec)) {
	s.t.Helper()

	spec := s.spec()
	change(spec)
	s.must(s.Apply(spec))
}

// save saves a checkpoint, as the command does.
func (s *supervised) save(name string) {
	s.t.Helper()

	draft, err := checkpoint.NewStore(s.Dir, s.Journal.CommandLines).Begin(name)
	s.must(err)
	defer draft.Discard()

	copied, _, err := s.CopyTo(draft)
	s.must(err)

	nodes := checkpoint.Nodes{Network: copied.ID, IsPaused: copied.Manifest.Spec.Paused}
	for _, node := range copied.Nodes {
		if node.Stopped {
			nodes.Stopped = append(nodes.Stopped, node.Name)
		}
	}
	_, err = draft.Commit(nodes)
	s.must(err)
}

func (s *supervised) revert(name string) {
	s.t.Helper()

	_, err := s.Revert(name)
	s.must(err)
}

func (s *supervised) has(name, file string) bool {
	_, err := os.Stat(filepath.Join(s.Dir.NodeDir(name), file))
	return err == nil
}

// findWarning returns the first event of the journal that matches.
func (s *supervised) findWarning(matches func(logs.Warning) bool) (text string, isFound bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if i := slices.IndexFunc(s.warnings, matches); i >= 0 {
		return s.warnings[i].Text, true
	}
	return "", false
}

func (s *supervised) wantWarning(part string) {
	s.t.Helper()

	if _, isFound := s.findWarning(func(w logs.Warning) bool { return strings.Contains(w.Text, part) }); !isFound {
		s.t.Errorf("the journal lacks %q", part)
	}
}

// awaitPIDs returns the process ids of all validators that should run, once they have one.
func (s *supervised) awaitPIDs() (pids []int) {
	s.t.Helper()

	await.NoError(s.t, "the start of the validators", func() error {
		pids = nil
		for _, p := range s.State().Processes {
			if p.IsSupervised && p.PID == 0 {
				return fmt.Errorf("%s has no process", p.Name)
			}
			if p.IsSupervised {
				pids = append(pids, p.PID)
			}
		}
		return nil
	})

	return pids
}
