package server

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// maxSweeps limits the search for processes that keep starting further ones.
const maxSweeps = 10

// killMarked kills the processes that have a variable in their environment. That finds a daemon, which has left the
// process group.
func killMarked(variable string) {
	for range maxSweeps {
		paths, _ := filepath.Glob("/proc/[0-9]*/environ") // the pattern is valid

		found := false
		for _, path := range paths {
			environment, _ := os.ReadFile(path) // empty if the process has ended, or belongs to another user
			pid, err := strconv.Atoi(filepath.Base(filepath.Dir(path)))

			if err == nil && bytes.Contains(environment, []byte(variable)) {
				_ = syscall.Kill(pid, syscall.SIGKILL) // it may have ended meanwhile
				found = true
			}
		}

		if !found {
			return
		}
	}
}
