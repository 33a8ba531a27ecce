// Package processes runs the nodes of a network as local processes of the program cmd/node, which
// tests can kill at any time.
package processes

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/posnet/posnet/node/config"
)

// stopTimeout is how long a node may take to stop before it is killed.
const stopTimeout = 15 * time.Second

// Process is a node that can be restarted.
type Process struct {
	Name   string
	Dir    string // contains configuration, keys, data and log
	Config *config.Config
	// Paths of the node program and of its files.
	Binary, Genesis, ConfigFile, Keys string
	// Env is added to the environment of the next start.
	Env []string

	mu  sync.Mutex
	run *processRun // nil before the first start
}

// processRun is one run of the node program.
type processRun struct {
	cmd       *exec.Cmd
	logOffset int64         // start of its output in the log file
	done      chan struct{} // closed when the process has exited
}

// DataDir returns the path of the data directory.
func (p *Process) DataDir() string { return filepath.Join(p.Dir, p.Config.DataDir) }

// LogFile returns the path of the log of all runs.
func (p *Process) LogFile() string { return filepath.Join(p.Dir, "node.log") }

// CurrentLog returns the log of the current or last run.
func (p *Process) CurrentLog() (string, error) {
	log, err := os.ReadFile(p.LogFile())
	if err != nil {
		return "", err
	}
	return string(log[p.currentRun().logOffset:]), nil
}

// Command returns the command that starts the node.
func (p *Process) Command() *exec.Cmd {
	return exec.Command(p.Binary, "--genesis", p.Genesis, "--config", p.ConfigFile, "--keys", p.Keys)
}

// Start starts the process without waiting until the node is ready.
func (p *Process) Start() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.run != nil && !isClosed(p.run.done) {
		return fmt.Errorf("node %s is already running", p.Name)
	}
	log, err := os.OpenFile(p.LogFile(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	begun, err := log.Seek(0, io.SeekEnd)
	if err != nil {
		return errors.Join(err, log.Close())
	}
	r := &processRun{cmd: p.Command(), logOffset: begun, done: make(chan struct{})}
	r.cmd.Env = append(os.Environ(), p.Env...)
	r.cmd.Stderr = log
	if err := r.cmd.Start(); err != nil {
		return errors.Join(err, log.Close())
	}
	p.run = r
	go func() {
		defer close(r.done)
		defer log.Close()
		_ = r.cmd.Wait() // the log contains the reason
	}()
	return nil
}

// Pid returns the process id of the current or last run.
func (p *Process) Pid() int { return p.currentRun().cmd.Process.Pid }

// Done returns a channel that closes when the current run has ended. It is nil before the first.
func (p *Process) Done() <-chan struct{} {
	if r := p.currentRun(); r != nil {
		return r.done
	}
	return nil
}

// ExitCode returns the exit code of the last run, or -1 if it was killed. Call it after Done is
// closed.
func (p *Process) ExitCode() int { return p.currentRun().cmd.ProcessState.ExitCode() }

// IsRunning reports whether the process runs. It may be suspended.
func (p *Process) IsRunning() bool {
	r := p.currentRun()
	return r != nil && !isClosed(r.done)
}

func (p *Process) currentRun() *processRun {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.run
}

// Kill kills nodes with SIGKILL at the same time, and waits until they have exited.
func Kill(nodes ...*Process) error {
	for _, p := range nodes {
		if err := p.Signal(syscall.SIGKILL); err != nil && !errors.Is(err, os.ErrProcessDone) {
			return err
		}
	}
	for _, p := range nodes {
		<-p.Done()
	}
	return nil
}

// Kill kills the node.
func (p *Process) Kill() error { return Kill(p) }

// Signal sends the process a signal, such as SIGSTOP.
func (p *Process) Signal(s syscall.Signal) error { return p.currentRun().cmd.Process.Signal(s) }

// Stop stops the process with SIGTERM and waits until it has exited. It returns an error if the
// exit code is not 0, or if the process had to be killed after stopTimeout.
func (p *Process) Stop() error {
	r := p.currentRun()
	if r == nil || isClosed(r.done) {
		return nil
	}
	if err := r.cmd.Process.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	select {
	case <-r.done:
	case <-time.After(stopTimeout):
		return errors.Join(fmt.Errorf("node %s did not stop within %v", p.Name, stopTimeout), p.Kill())
	}
	if code := r.cmd.ProcessState.ExitCode(); code != 0 {
		return fmt.Errorf("node %s exited with code %d after SIGTERM: %s", p.Name, code, p.LogTail())
	}
	return nil
}

// ExitError returns an error with the end of the log if the process has exited, or else nil.
func (p *Process) ExitError() error {
	if p.IsRunning() {
		return nil
	}
	return fmt.Errorf("node %s is not running; end of the log: %s", p.Name, p.LogTail())
}

// LogTail returns the last lines of the node's log.
func (p *Process) LogTail() string {
	const lines = 5
	log, err := os.ReadFile(p.LogFile())
	if err != nil {
		return err.Error()
	}
	all := bytes.Split(bytes.TrimSpace(log), []byte("\n"))
	return string(bytes.Join(all[max(0, len(all)-lines):], []byte("\n")))
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
