//go:build unix

package processgroup

import (
	"cmp"
	"os"
	"os/exec"
	"syscall"
)

// Group is the process group of a command.
type Group struct {
	id       int
	watchdog *exec.Cmd
	process  *os.Process // instead of both, if the command has no group of its own
}

// shell is a variable for the test of the container image, which has none.
var shell = "/bin/sh"

// watchdogScript kills its own process group when its input ends, which happens if posnet itself is killed.
const watchdogScript = `trap '' HUP INT TERM; read line; kill -s KILL 0`

// StartInteractive is like Start, unless this process has a terminal. Only the foreground group of a terminal can read
// from it, so the command then stays in the group of this process. That is a job of the shell, which sends Ctrl-C,
// Ctrl-Z, kill %1 and the hangup to all of its processes.
func StartInteractive(command *exec.Cmd) (*Group, error) {
	terminal, err := os.Open("/dev/tty")
	if err != nil {
		return Start(command)
	}
	defer terminal.Close()

	if err := startCommand(command); err != nil {
		return nil, err
	}
	return &Group{process: command.Process}, nil
}

// Start starts a command in a new group, which the caller must close. It does not receive the Ctrl-C of the terminal.
func Start(command *exec.Cmd) (*Group, error) {
	g := &Group{watchdog: exec.Command(shell, "-c", watchdogScript)}
	g.watchdog.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	input, err := g.watchdog.StdinPipe()
	if err != nil {
		return nil, err
	}
	if g.watchdog.Start() == nil { // in an image without a shell, the command leads the group
		g.id = g.watchdog.Process.Pid
	}

	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: g.id}
	if err := startCommand(command); err != nil {
		_ = input.Close() // ends the watchdog, if there is one
		_ = g.watchdog.Wait()
		return nil, err
	}

	g.id = cmp.Or(g.id, command.Process.Pid)
	return g, nil
}

// Signal sends a signal to all processes of the group. On Windows, each signal kills them.
func (g *Group) Signal(s os.Signal) {
	if g.process != nil {
		_ = g.process.Signal(s) // it may have exited meanwhile
	} else if number, ok := s.(syscall.Signal); ok {
		_ = syscall.Kill(-g.id, number) // all may have exited meanwhile
	}
}

// Close kills the processes that are left.
func (g *Group) Close() {
	g.Signal(os.Kill)
	if g.watchdog != nil {
		_ = g.watchdog.Wait() // it was killed, or never started
	}
}
