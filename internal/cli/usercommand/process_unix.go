//go:build unix

package usercommand

import (
	"context"
	"os"
	"time"

	"golang.org/x/sys/unix"

	"github.com/posnet/posnet/internal/cli/output"
)

// inputInterval is the longest delay of a typed line.
const inputInterval = 50 * time.Millisecond

// awaitInput waits until the terminal has input for this process, and returns false if ctx ends first. A waiting read
// would stop this process after Ctrl-Z and bg, and would take a line from the next command.
func awaitInput(ctx context.Context) bool {
	for ctx.Err() == nil {
		var readable unix.FdSet
		readable.Set(unix.Stdin)

		// On macOS, poll does not support all terminals.
		if n, err := unix.Select(unix.Stdin+1, &readable, nil, nil, &unix.Timeval{}); err == nil && n > 0 && output.IsInForeground() {
			return true
		}
		time.Sleep(inputInterval)
	}

	return false
}

// Signal sends a signal to a process, unless it has exited.
func Signal(p *os.Process, s os.Signal) {
	_ = p.Signal(s) // it may have exited meanwhile
}
