package usercommand

import "os"

// isInForeground is always true: a console sends Ctrl-C to all of its processes.
func isInForeground() bool { return true }

// Signal kills the process, because Windows has no signal for a single one.
func Signal(p *os.Process, _ os.Signal) {
	_ = p.Kill() // it may have exited meanwhile
}
