package validator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"syscall"

	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/localnet/logs"
	"github.com/posnet/posnet/internal/localnet/state"
)

// canTerminate reports whether this system can ask another program to stop. It is a variable for the test of Windows.
var canTerminate = runtime.GOOS != "windows"

// Program is another build of cmd/node, or a script that runs one. It is not this program, so it
// gets only flags and signals.
type Program struct {
	Path string // absolute
	// HasResponded reports whether the node has served a client. An exit before that is a StartError, unless
	// the node has logged its start.
	HasResponded func() bool
}

// Run is like Runner.Run, but never parks a process. Its errors name the program.
func (p Program) Run(ctx context.Context, dir string, stderr *logs.StderrWriter, onStart func(pid int)) error {
	files := state.NodeFiles(dir)
	cmd := newCommand(stderr, p.Path, "--genesis", files.Genesis, "--config", files.Config, "--keys", files.Keys)

	var group *processgroup.Group
	err := shareOf(dir).start(cmd, func() (err error) {
		group, err = processgroup.Start(cmd)
		return err
	})
	if missing, ok := errors.AsType[processgroup.InterpreterError](err); ok {
		return StartError{fmt.Errorf("program %s cannot run: %s", p.Path, missing.Problem)}
	}
	if err != nil {
		return StartError{fmt.Errorf("program %s cannot run: %w: build cmd/node for this system",
			p.Path, cmp.Or(errors.Unwrap(err), err))} // the outer error repeats the path
	}
	defer group.Close()
	onStart(cmd.Process.Pid)

	var stop func()
	if canTerminate {
		stop = func() { group.Signal(syscall.SIGTERM) }
	}
	if wait(ctx, cmd, watchExit(cmd), stderr, stop, func() { group.Signal(os.Kill) }) {
		return nil
	}

	return p.explainExit(exitOf(cmd, stderr))
}
