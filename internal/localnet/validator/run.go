package validator

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"runtime"
	"time"

	"github.com/posnet/posnet/internal/basics/oserror"
	"github.com/posnet/posnet/internal/localnet/logs"
)

// stopTimeout is the time for a graceful shutdown before the process is killed. It takes milliseconds,
// unless many validators share few cores. Committed and signed data is in its files at any time, so that a
// kill is safe.
const stopTimeout = 3 * time.Second

// ErrKill is the cause of a canceled context that kills the process instead of stopping it
// gracefully.
var ErrKill = errors.New("the process is killed")

// StartError means that the node could not be started. A restart rarely helps.
type StartError struct{ error }

// IsPortTaken reports whether another program uses one of the node's ports.
func (e StartError) IsPortTaken() bool { return oserror.IsAddressInUse(e.error) }

// exitOf describes a process that has exited.
func exitOf(cmd *exec.Cmd, stderr *logs.StderrWriter) exit {
	return exit{
		code: cmd.ProcessState.ExitCode(), status: cmd.ProcessState.String(),
		reason: stderr.ExitReason(), hasLoggedStart: stderr.IsStarted(),
	}
}

func newCommand(output io.Writer, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Stdout = output
	cmd.Stderr = output
	cmd.WaitDelay = stopTimeout // for its children, which can keep the output open

	return cmd
}

// watchExit returns a channel that is closed when a process has exited.
func watchExit(cmd *exec.Cmd) <-chan struct{} {
	exited := make(chan struct{})
	go func() {
		defer close(exited)
		_ = cmd.Wait() // ProcessState has the result
	}()

	return exited
}

// wait waits until a process has exited, and stops it when ctx ends. stop requests a graceful shutdown; nil: there
// is none. It reports whether the exit was a requested one without an error.
func wait(ctx context.Context, cmd *exec.Cmd, exited <-chan struct{}, stderr *logs.StderrWriter, stop, kill func()) bool {
	select {
	case <-exited:
		if ctx.Err() == nil {
			return false
		}
	case <-ctx.Done():
	}

	if stop != nil && !errors.Is(context.Cause(ctx), ErrKill) {
		stop()
		select {
		case <-exited:
			return exitOf(cmd, stderr).isCleanStop()
		case <-time.After(stopTimeout):
		}
	}

	kill()
	<-exited

	return true
}

// executable returns the path of this program. go run deletes the file while a detached network still runs,
// but Linux can start it without its name.
func executable() (string, error) {
	path, err := os.Executable()
	if err == nil {
		_, err = os.Stat(path)
	}
	if err != nil && runtime.GOOS == "linux" {
		return "/proc/self/exe", nil
	}

	return path, err
}
