//go:build unix && !darwin

package validator

import (
	"fmt"
	"os"
	"strings"
)

// isStopped reports whether a signal or a debugger is known to have stopped a process.
func isStopped(pid int) bool {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)) // it may have exited

	return strings.Contains(string(status), "\nState:\tT") || strings.Contains(string(status), "\nState:\tt")
}
