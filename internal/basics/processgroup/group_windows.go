package processgroup

import (
	"os"
	"os/exec"
	"syscall"
	"unsafe"

	"golang.org/x/sys/windows"
)

// Group is the job object of a command, which its children inherit.
type Group struct {
	job     windows.Handle
	process *os.Process
}

// StartInteractive is like Start, but the command receives the Ctrl-C of the console.
func StartInteractive(command *exec.Cmd) (*Group, error) { return start(command) }

// Start starts a command in a new group, which the caller must close. It does not receive the Ctrl-C of the console.
func Start(command *exec.Cmd) (*Group, error) {
	command.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}

	return start(command)
}

// newJob returns a job whose processes end when its handle is closed, as happens at the exit of this process.
func newJob() (windows.Handle, error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return 0, err
	}

	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	if err != nil {
		_ = windows.CloseHandle(job) // it is empty
		return 0, err
	}
	return job, nil
}

func start(command *exec.Cmd) (*Group, error) {
	job, err := newJob()
	if err != nil {
		return nil, err
	}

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
