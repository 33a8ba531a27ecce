package validator

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"syscall"

	"github.com/posnet/posnet/devnet/logs"
	"github.com/posnet/posnet/devnet/state"
	"github.com/posnet/posnet/internal/basics/oserror"
	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/basics/release"
	"github.com/posnet/posnet/node/genesis"
)

// Program is another build of cmd/node, or a script that runs one. It can be that of an earlier release, so it
// gets only flags and signals.
type Program struct {
	Path string // absolute
	// HasResponded reports whether the node has served a client. An exit before that is a StartError, unless
	// the node has logged its start.
	HasResponded func() bool
}

// Run is like the function Run. Its errors name the program.
func (p Program) Run(ctx context.Context, dir string, stderr *logs.StderrWriter, onStart func(pid int)) error {
	files := state.NodeFiles(dir)
	cmd := newCommand(stderr, p.Path, "--genesis", files.Genesis, "--config", files.Config, "--keys", files.Keys)

	var group *processgroup.Group
	err := shareOf(dir).start(cmd, func() (err error) {
		group, err = processgroup.Start(cmd)
		return err
	})
	if err != nil {
		return StartError{fmt.Errorf("program %s cannot run: %w: build cmd/node for this system",
			p.Path, cmp.Or(errors.Unwrap(err), err))} // the outer error repeats the path
	}
	defer group.Close()
	onStart(cmd.Process.Pid)

	var stop func()
	if runtime.GOOS != "windows" {
		stop = func() { group.Signal(syscall.SIGTERM) }
	}
	if wait(ctx, cmd, stderr, stop, func() { group.Signal(os.Kill) }) {
		return nil
	}

	return p.explainExit(cmd.ProcessState, stderr)
}

func (p Program) explainExit(exit *os.ProcessState, stderr *logs.StderrWriter) error {
	reason := stderr.ExitReason()
	text := exit.String()
	if exit.ExitCode() > 0 && reason != "" { // otherwise, the line is only something that it has printed
		text += ": " + reason
	}
	if stderr.IsStarted() || p.HasResponded() {
		return fmt.Errorf("program %s: %s", p.Path, text)
	}

	if _, versions, isTooOld := strings.Cut(reason, genesis.ErrProtocolVersion.Error()+": "); isTooOld {
		versions, _, _ = strings.Cut(versions, ": ") // the advice that follows is for a network that has to stay
		return StartError{fmt.Errorf("program %s is too old for the genesis: %s: "+
			"use a newer build, or start a new chain with a lower spec.protocolVersion", p.Path, versions)}
	}

	if release.LacksPprof(reason) {
		return StartError{fmt.Errorf("program %s is too old for pprof: "+
			"use a newer build, or remove --pprof and spec.pprof", p.Path)}
	}

	if exit.Success() || strings.Contains(reason, "--genesis") {
		text += ": it must be a build of cmd/node"
	}

	text = fmt.Sprintf("program %s exited at its start: %s", p.Path, text)
	if reportsTakenPort(reason) {
		return StartError{oserror.AddressInUseError(text)}
	}
	return StartError{errors.New(text)}
}

// reportsTakenPort reads the exit reason of cmd/node, whose releases all exit with code 1 after any error.
func reportsTakenPort(reason string) bool { return strings.Contains(reason, "another program") }
