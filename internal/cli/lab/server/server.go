// Package server runs a student's program for the time of a check. The program may crash, hang, flood its output or
// leave children.
package server

import (
	"crypto/rand"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/internal/basics/processgroup"
	"github.com/posnet/posnet/internal/basics/redact"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/usercommand"
)

const (
	// stopTimeout is the time between SIGTERM and SIGKILL. It is short, because a class waits for each student.
	stopTimeout = 2 * time.Second
	// maxLineBytes limits the line of the output that a failure quotes.
	maxLineBytes = 200
)

// Process is a running command with its children.
type Process struct {
	command *exec.Cmd
	group   *processgroup.Group // nil: the command could not start
	marker  string              // a variable that its children inherit

	exited   chan struct{}
	startErr error

	pipe   *os.File // of its output
	copied chan struct{}
	output usercommand.Transcript

	lastLine atomic.Pointer[string] // that is not blank
}

// Start starts a command in a directory. Failure tells whether that worked. The caller must call Stop.
func Start(dir string, args []string, passwords redact.Filter) *Process {
	p := &Process{
		command: exec.Command(args[0], args[1:]...),
		marker:  "POSNET_LAB_RUN=" + rand.Text(),
		exited:  make(chan struct{}),
		copied:  make(chan struct{}),
		output:  usercommand.Transcript{Passwords: passwords},
	}
	p.output.OnLine = func(line string) {
		if line = strings.TrimSpace(line); line != "" {
			p.lastLine.Store(&line)
		}
	}

	// Without a terminal, Python would hold back its output, and on Windows fail to print Chinese.
	p.command.Env = append(os.Environ(), p.marker, "PYTHONUNBUFFERED=1", "PYTHONIOENCODING=utf-8")
	p.command.Dir = dir

	p.startErr = p.start()
	return p
}

func (p *Process) start() error {
	// The pipe is not that of exec.Cmd, whose Wait would also wait for all children.
	pipe, writer, err := os.Pipe()
	if err != nil {
		return err
	}
	defer writer.Close()
	p.command.Stdout, p.command.Stderr = writer, writer

	// Some servers run until their input ends.
	if _, err = p.command.StdinPipe(); err == nil {
		p.group, err = processgroup.Start(p.command)
	}
	if err != nil {
		_ = pipe.Close() // nothing was read
		return err
	}

	p.pipe = pipe
	go func() {
		defer close(p.copied)
		_, _ = pipe.WriteTo(&p.output) // Stop closes the pipe
	}()
	go func() {
		defer close(p.exited)
		_ = p.command.Wait() // Failure reads the exit code
	}()

	return nil
}

// Failure returns why the command does not run; empty: it does. It may exit with code 0, like a script that starts the
// server in the background.
func (p *Process) Failure() phrase.Text {
	if p.startErr != nil {
		return phrase.Of("cannot run the command: %s", p.output.Passwords.String(p.startErr.Error()))
	}

	select {
	case <-p.exited:
	default:
		return phrase.Text{}
	}

	state := p.command.ProcessState
	if state == nil || state.Success() {
		return phrase.Text{}
	}

	awaitBriefly(p.copied)
	if line := p.lastLine.Load(); line != nil {
		return phrase.Of("the command has ended (%s) after the line: %s", state.String(), printable.Truncate(*line, maxLineBytes))
	}
	return phrase.Of("the command has ended (%s)", state.String())
}

// Stop ends the command and its children, and returns the beginning and the end of their output.
func (p *Process) Stop() string {
	if p.group == nil {
		return ""
	}

	p.group.Signal(syscall.SIGTERM)
	awaitBriefly(p.exited)
	p.group.Close()
	killMarked(p.marker)

	// A child that has escaped can keep the pipe open. Closing it then ends the copy. On Windows, no child escapes.
	awaitBriefly(p.copied)
	_ = p.pipe.Close() // it was only read
	<-p.copied

	return p.output.Finish()
}

func awaitBriefly(done <-chan struct{}) {
	select {
	case <-done:
	case <-time.After(stopTimeout):
	}
}
