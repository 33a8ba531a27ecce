//go:build unix

package usercommand

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// isInForeground reports whether this process runs in the foreground of a terminal that the user sees.
func isInForeground() bool {
	for _, fd := range []int{unix.Stdin, unix.Stdout, unix.Stderr} {
		if group, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP); err == nil {
			return group == syscall.Getpgrp()
		}
	}

	return false
}

// Signal sends a signal to a process, unless it has exited.
func Signal(p *os.Process, s os.Signal) {
	_ = p.Signal(s) // it may have exited meanwhile
}
