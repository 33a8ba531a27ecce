// Package usercommand runs the command that follows -- on the command line.
package usercommand

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/cli/output"
)

const (
	// stopTimeout is the time for a command to clean up after a signal, before it is killed.
	stopTimeout = 10 * time.Second
	// outputTimeout is how long the children of a command that has exited may keep its output open.
	outputTimeout = 2 * time.Second
	// exitSignalBase is what shells add to the number of a fatal signal.
	exitSignalBase = 128
)

// ErrStopped means that the context ended before the command did.
var ErrStopped = errors.New("the command was stopped")

// RunAttached runs a command that shares the terminal, passes signals on to it, and returns its exit code.
func RunAttached(ctx context.Context, command *exec.Cmd, signals <-chan os.Signal) (int, error) {
	g, err := processgroup.StartInteractive(command)
	if err != nil {
		return 0, fmt.Errorf("cannot run the command: %w", err)
	}
	defer g.Close()

	return supervise(ctx, command, signals, g.Signal)
}

// RunGroup runs a command with the standard input but without a terminal, and returns its exit code.
// Its child processes end with it.
func RunGroup(ctx context.Context, command *exec.Cmd) (int, error) {
	inputCtx, endInput := context.WithCancel(ctx)
	defer endInput()
	if err := connectInput(inputCtx, command); err != nil {
		return 0, fmt.Errorf("cannot run the command: %w", err)
	}

	command.WaitDelay = outputTimeout
	g, err := processgroup.Start(command)
	if err != nil {
		return 0, fmt.Errorf("cannot run the command: %w", err)
	}
	defer g.Close()

	return supervise(ctx, command, nil, g.Signal)
}

func supervise(ctx context.Context, command *exec.Cmd, signals <-chan os.Signal, send func(os.Signal)) (int, error) {
	exited := make(chan error, 1)
	go func() { exited <- command.Wait() }()

	var err error
	var deadline <-chan time.Time
	for stopped := ctx.Done(); ; {
		select {
		case waitErr := <-exited:
			if command.ProcessState == nil {
				return 0, waitErr
			}
			return exitCode(command.ProcessState), err
		case s := <-signals:
			if s == os.Interrupt && output.IsInForeground() {
				continue // the terminal sends Ctrl-C to the command too, and an interactive one continues
			}
			send(s)
		case <-stopped:
			stopped = nil
			err = ErrStopped
			send(syscall.SIGTERM)
		case <-deadline:
			send(os.Kill)
		}

		if deadline == nil {
			deadline = time.After(stopTimeout)
		}
	}
}

func exitCode(state *os.ProcessState) int {
	if status, ok := state.Sys().(syscall.WaitStatus); ok && status.Signaled() {
		return exitSignalBase + int(status.Signal())
	}

	return state.ExitCode()
}
