package validator

import (
	"os/exec"
	"syscall"
)

// startTethered starts a child that ends with this process, even if it is stopped by then. The caller calls release after its exit.
//
// The kernel continues the child, which then reads the end of its input. It does so whenever the child's parent thread ends,
// as that of withTimerSlack does at once. So the signal cannot be SIGKILL.
func startTethered(cmd *exec.Cmd) (release func(), err error) {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGCONT}

	return func() {}, cmd.Start()
}
