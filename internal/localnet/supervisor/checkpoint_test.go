//go:build unix

package supervisor_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"github.com/posnet/posnet/internal/localnet/checkpoint"
	"github.com/posnet/posnet/internal/localnet/state"
	"github.com/posnet/posnet/internal/localnet/validator"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// busyScript is a program whose child never lets its files rest. So many files keep a copy from fitting into a time slice.
const busyScript = `#!/bin/sh
data=$(dirname "$4")/` + state.DataDir + `
mkdir -p "$data" && cd "$data" || exit
for file in $(seq 300); do : >"$file"; done
while :; do echo >>count; done &
wait
`

func TestSaveKeepsBusyProcesses(t *testing.T) {
	suitetest.FullOnly(t, "a process runs at full speed for a second")
	suitetest.DependOnSources(t, "internal/localnet/supervisor")

	// A parallel test that forks could inherit the open file, which then cannot be run. So another process writes it.
	program := filepath.Join(t.TempDir(), "node")
	if err := exec.Command("sh", "-c", `printf %s "$1" >"$2" && chmod +x "$2"`, "sh", busyScript, program).Run(); err != nil {
		t.Fatal(err)
	}

	s := supervise(t, twoValidators, map[string]string{"a": program})
	awaitWrite := func() {
		count := filepath.Join(s.Dir.NodeDir("a"), state.DataDir, "count")
		s.must(os.RemoveAll(count))
		await.NoError(t, "the program writes", func() error {
			_, err := os.Stat(count)
			return err
		})
	}

	before := s.awaitPIDs()
	awaitWrite()
	s.save("busy")

	if after := s.awaitPIDs(); !slices.Equal(after, before) {
		t.Errorf("the processes %v were replaced by %v", before, after)
	}
	awaitWrite()
	s.revert("busy")
}

// scriptedDraft returns one result for each copy, and records the state of a process during each.
type scriptedDraft struct {
	results []error
	state   func() string
	states  []string
}

func (d *scriptedDraft) CopyAtRest() error {
	d.states = append(d.states, d.state())
	if len(d.states) > len(d.results) {
		return errors.New("one copy too many")
	}
	return d.results[len(d.states)-1]
}

// Only the last copy counts. If the nodes never rest, it must be made after their kill and before their next start.
func TestCopyFallsBackToARestart(t *testing.T) {
	busy, full := checkpoint.ErrBusy, errors.New("the disk is full")

	for name, tt := range map[string]struct {
		canSuspend bool // false on Windows and in the container image
		results    []error
		want       []string
	}{
		"at rest":                  {true, []error{nil}, []string{"running"}},
		"a failure":                {true, []error{full}, []string{"running"}},
		"busy":                     {true, []error{busy, nil}, []string{"running", "suspended"}},
		"busy while suspended":     {true, []error{busy, busy, nil}, []string{"running", "suspended", "ended"}},
		"no suspension":            {false, []error{busy, nil}, []string{"running", "ended"}},
		"a failure after the kill": {false, []error{busy, full}, []string{"running", "ended"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := supervise(t, twoValidators, stubs(t))
			s.must(s.Stop("b"))
			before := s.awaitPIDs()

			isSuspended := false
			s.Suspend = func(processes []validator.Suspendable, f func() error) error {
				if !tt.canSuspend {
					return validator.ErrCannotSuspend
				}

				isSuspended = len(processes) == 1 && processes[0] == validator.Suspendable{PID: before[0], HasOwnGroup: true}
				defer func() { isSuspended = false }()
				return validator.WhileSuspended(processes, f)
			}

			draft := &scriptedDraft{results: tt.results, state: func() string {
				switch {
				case s.State().Processes[0].IsSupervised && syscall.Kill(before[0], 0) != nil:
					return "started again"
				case syscall.Kill(before[0], 0) != nil:
					return "ended"
				case isSuspended:
					return "suspended"
				}
				return "running"
			}}

			_, hasRestarted, err := s.CopyTo(draft)
			if last := tt.results[len(tt.results)-1]; !errors.Is(err, last) || !slices.Equal(draft.states, tt.want) {
				t.Errorf("got the error %v after copies of the node when it was %q, want %v and %q", err, draft.states, last, tt.want)
			}

			wantRestart := slices.Contains(tt.want, "ended")
			after := s.awaitPIDs()
			if hasRestarted != wantRestart || slices.Equal(after, before) == wantRestart {
				t.Errorf("the processes were %v and are %v, and a restart is reported: %v", before, after, hasRestarted)
			}
			if now := s.State().Processes; !now[0].IsSupervised || now[1].IsSupervised {
				t.Errorf("want only the first validator to run, got %+v", now)
			}
		})
	}
}
