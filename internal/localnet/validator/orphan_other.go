//go:build unix && !linux

package validator

import (
	"fmt"
	"os/exec"
)

// startTethered starts a child that ends with this process, even if it is stopped by then. The caller calls release after its exit.
//
// A watchdog continues the child, which then reads the end of its input.
func startTethered(cmd *exec.Cmd) (release func(), err error) {
	if err := cmd.Start(); err != nil {
		return nil, err
	}

	if release, err = startWatchdog([]int{cmd.Process.Pid}); err != nil {
		_ = cmd.Process.Kill() // fails only if it has exited
		_ = cmd.Wait()
		return nil, fmt.Errorf("cannot start the watchdog of a node: %w", err)
	}
	return release, nil
}
