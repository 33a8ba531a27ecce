package local

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/cli/usage"
	"github.com/posnet/posnet/internal/cli/usercommand"
	"github.com/posnet/posnet/internal/localnet"
	"github.com/posnet/posnet/internal/localnet/admin"
)

// posnet up --detach runs itself again with detachedEnv, and shows the errors of that process until readyLine.
const (
	detachedEnv = "POSNET_DETACHED"
	readyLine   = "\x00ready\n"
)

// startDetached starts the network in a background process, and returns when it is ready.
func (f *upFlags) startDetached(cmd *cobra.Command) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}

	child := exec.Command(program, os.Args[1:]...)
	child.Env = append(os.Environ(), detachedEnv+"=1")
	child.SysProcAttr = detachedAttributes()
	if slices.ContainsFunc(f.files, func(file string) bool { return file == "-" || strings.HasPrefix(file, "/dev/") }) {
		child.Stdin = os.Stdin
	}

	withholdDescriptors(f.files)

	messages, err := child.StderrPipe()
	if err != nil {
		return err
	}
	if err := child.Start(); err != nil {
		return fmt.Errorf("cannot start the background process: %w", err)
	}

	keepChild := context.AfterFunc(cmd.Context(), func() { usercommand.Signal(child.Process, syscall.SIGTERM) })
	if copyUntilReady(cmd.ErrOrStderr(), messages) && keepChild() {
		return f.printDetached(cmd, child.Process.Pid)
	}

	_ = child.Wait() // ProcessState has the result
	if code := child.ProcessState.ExitCode(); code > 0 {
		return usage.ExitError{Code: code}
	}

	return fmt.Errorf("the network stopped before it was ready: %v", child.ProcessState)
}

func copyUntilReady(out io.Writer, messages io.Reader) (ready bool) {
	for lines := bufio.NewReader(messages); ; {
		line, err := lines.ReadString('\n')
		if line == readyLine {
			return true
		}

		fmt.Fprint(out, line)
		if err != nil {
			return false
		}
	}
}

func (f *upFlags) printDetached(cmd *cobra.Command, pid int) error {
	n, running, err := findByPID(cmd.Context(), f.dir, pid)
	if err != nil {
		return err
	}

	down := []string{"down"}
	if running > 1 {
		down = append(down, n.Name)
	}

	state, waitErr := "is ready", confirmSpace(cmd.Context(), n.URLs())
	if waitErr != nil {
		state = "serves reads"
	}
	text := fmt.Sprintf("network %s %s at %s: stop it with %s", n.Name, state, n.URL, n.Lines().InDir(down...))

	return cmp.Or(f.output.Print(cmd, UpResult{Running: &n.Info}, text), waitErr)
}

// findByPID returns the network that a process runs, and the number of running networks in dir.
func findByPID(ctx context.Context, dir string, pid int) (*admin.Network, int, error) {
	running, err := admin.Running(ctx, dir)
	if err != nil {
		return nil, 0, err
	}

	i := slices.IndexFunc(running, func(n *admin.Network) bool { return n.PID == pid })
	if i < 0 {
		return nil, 0, errors.New("the network does not respond after its start: see " + admin.LinesFor(dir, "").Command("logs"))
	}
	return running[i], len(running), nil
}

// runDetached runs the network in the background process.
func runDetached(ctx context.Context, o localnet.RunOptions) error {
	// Writing a warning must not end this process after its parent has exited. The logs have all warnings.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)

	o.Use = func(ctx context.Context, _ string) error {
		if _, err := findReady(ctx, o.Dir); err != nil {
			return err
		}
		if _, err := io.WriteString(o.Err, readyLine); err != nil {
			return err // the parent was killed, and the user does not expect a network
		}
		<-ctx.Done()

		return nil
	}
	_, err := localnet.Up(ctx, o)

	return err
}
