package validator

import "golang.org/x/sys/unix"

// stateStopped is SSTOP of sys/proc.h.
const stateStopped = 4

// isStopped reports whether a signal or a debugger is known to have stopped a process.
func isStopped(pid int) bool {
	info, err := unix.SysctlKinfoProc("kern.proc.pid", pid)

	return err == nil && info.Proc.P_stat == stateStopped
}
