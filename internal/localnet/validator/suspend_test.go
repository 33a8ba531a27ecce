//go:build unix

package validator

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startSleeper starts a process in a group, or in a new one for the group 0.
func startSleeper(t *testing.T, group int) (pid int) {
	suitetest.DependOnSources(t, "internal/localnet/validator")

	cmd := exec.Command("sleep", "3600")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: group}
	check(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})

	return cmd.Process.Pid
}

func awaitStopped(t *testing.T, want bool, pids ...int) {
	t.Helper()

	await.NoError(t, fmt.Sprint("stopped is ", want), func() error {
		for _, pid := range pids {
			if isStopped(pid) != want {
				return fmt.Errorf("not for process %d of %v", pid, pids)
			}
		}
		return nil
	})
}

func TestEachEndContinues(t *testing.T) {
	full := errors.New("the disk is full")

	for name, end := range map[string]func() error{
		"success": func() error { return nil },
		"error":   func() error { return full },
		"panic":   func() error { panic(full) },
	} {
		t.Run(name, func(t *testing.T) {
			node, script, frozen := startSleeper(t, 0), startSleeper(t, 0), startSleeper(t, 0)
			neighbor, nodeOfScript := startSleeper(t, node), startSleeper(t, script)
			check(t, syscall.Kill(frozen, syscall.SIGSTOP))
			awaitStopped(t, true, frozen)

			defer func() {
				_ = recover()
				awaitStopped(t, false, node, script, nodeOfScript)
				awaitStopped(t, true, frozen)
			}()

			err := WhileSuspended([]Suspendable{{PID: node}, {PID: script, HasOwnGroup: true}, {PID: frozen}}, func() error {
				awaitStopped(t, true, node, script, nodeOfScript)
				awaitStopped(t, false, neighbor)
				return end()
			})
			if !errors.Is(err, end()) {
				t.Errorf("got the error %v", err)
			}
		})
	}
}

// Without a watchdog, a kill of this process would leave the others stopped forever.
func TestNothingStopsWithoutAShell(t *testing.T) {
	defer func(path string) { shell = path }(shell)
	shell = filepath.Join(t.TempDir(), "missing")

	node := startSleeper(t, 0)
	err := WhileSuspended([]Suspendable{{PID: node}}, func() error { return errors.New("the function was called") })
	if !errors.Is(err, ErrCannotSuspend) || isStopped(node) {
		t.Errorf("got the error %v, and the process is stopped: %v", err, isStopped(node))
	}
}

func TestKillContinues(t *testing.T) {
	var node, script int
	if _, err := fmt.Sscan(os.Getenv("SUSPEND"), &node, &script); err == nil {
		check(t, WhileSuspended([]Suspendable{{PID: node}, {PID: script, HasOwnGroup: true}}, func() error {
			awaitStopped(t, true, node, script)
			fmt.Println("stopped")
			return syscall.Kill(0, syscall.SIGKILL)
		}))
	}

	node, script = startSleeper(t, 0), startSleeper(t, 0)
	nodeOfScript := startSleeper(t, script)

	parent := exec.Command(os.Args[0], "-test.run=^TestKillContinues$")
	parent.Env = append(os.Environ(), fmt.Sprint("SUSPEND=", node, script))
	parent.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if out, _ := parent.CombinedOutput(); string(out) != "stopped\n" {
		t.Fatalf("the parent printed %q", out)
	}

	awaitStopped(t, false, node, script, nodeOfScript)
}
