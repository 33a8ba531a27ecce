//go:build unix

package local

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// detachedAttributes make a process independent of the terminal and its signals.
func detachedAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// withholdDescriptors keeps child processes from inheriting the files that this process has inherited, except for
// some paths in /dev/fd. A caller can wait for the end of a pipe, or for a lock.
func withholdDescriptors(except []string) {
	const dir, firstExtra = "/dev/fd/", 3

	entries, _ := os.ReadDir(dir) // without it, the descriptors are unknown
	for _, entry := range entries {
		isNeeded := slices.ContainsFunc(except, func(path string) bool { return strings.HasSuffix(path, "/fd/"+entry.Name()) })
		if fd, err := strconv.Atoi(entry.Name()); err == nil && fd >= firstExtra && !isNeeded {
			syscall.CloseOnExec(fd)
		}
	}
}
