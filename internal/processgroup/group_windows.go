package processgroup

import (
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/sys/windows"
)

// Group is the job object of a command, which its children inherit.
type Group struct {
	job     windows.Handle
	process *os.Process
}

// Start starts a command in a new group, which the caller must close.
func Start(command *exec.Cmd) (*Group, error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return nil, err
	}

	command.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
	if err := command.Start(); err != nil {
		_ = windows.CloseHandle(job) // it is empty
		return nil, err
	}

	// Both calls fail if the command has exited already.
	_ = command.Process.WithHandle(func(handle uintptr) {
		_ = windows.AssignProcessToJobObject(job, windows.Handle(handle))
	})
	return &Group{job: job, process: command.Process}, nil
}

// Signal sends a signal to all processes of the group. On Windows, each signal kills them.
func (g *Group) Signal(os.Signal) {
	_ = windows.TerminateJobObject(g.job, 1) // all may have exited meanwhile
	_ = g.process.Kill()
}

// Close kills the processes that are left.
func (g *Group) Close() {
	g.Signal(os.Kill)
	_ = windows.CloseHandle(g.job) // it is empty
}
