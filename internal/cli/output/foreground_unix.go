//go:build unix

package output

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// IsInForeground reports whether this process runs in the foreground of a terminal that the user sees.
func IsInForeground() bool {
	for _, fd := range []int{unix.Stdin, unix.Stdout, unix.Stderr} {
		if group, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP); err == nil {
			return group == syscall.Getpgrp()
		}
	}

	return false
}
