//go:build unix

package validator

import (
	"errors"
	"os/exec"
	"strconv"
	"syscall"
)

// shell is a variable for the test of the container image, which has none.
var shell = "/bin/sh"

// watchdogScript continues its arguments when its input ends, which happens if posnet itself is killed. A stopped node could
// not notice that its parent is gone, and would keep its ports forever.
const watchdogScript = `trap '' HUP INT TERM; read line; for target; do kill -CONT "$target"; done`

// WhileSuspended stops processes, calls a function, and continues them. A process that was stopped before stays so.
//
// It does not wait for the signals to take effect. A thread can still complete a write after f has begun, so f must check
// that its result is consistent.
func WhileSuspended(processes []Suspendable, f func() error) error {
	targets := findTargets(processes)

	stopWatchdog, err := startWatchdog(targets)
	if err != nil {
		return errors.Join(ErrCannotSuspend, err)
	}
	defer stopWatchdog()

	signalAll(targets, syscall.SIGSTOP)
	defer signalAll(targets, syscall.SIGCONT)

	return f()
}

// findTargets returns the arguments of kill for the processes that run. A negative one is a group.
func findTargets(processes []Suspendable) (targets []int) {
	for _, p := range processes {
		if isStopped(p.PID) {
			continue
		}

		if !p.HasOwnGroup {
			targets = append(targets, p.PID)
		} else if group, err := syscall.Getpgid(p.PID); err == nil {
			targets = append(targets, -group)
		}
	}

	return targets
}

func signalAll(targets []int, signal syscall.Signal) {
	for _, target := range targets {
		_ = syscall.Kill(target, signal) // it may have exited meanwhile
	}
}

func startWatchdog(targets []int) (stop func(), err error) {
	watchdog := exec.Command(shell, "-c", watchdogScript, "sh")
	watchdog.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // it must survive the kill of posnet's group
	for _, target := range targets {
		watchdog.Args = append(watchdog.Args, strconv.Itoa(target))
	}

	if _, err := watchdog.StdinPipe(); err != nil { // it stays open until Wait
		return nil, err
	}
	if err := watchdog.Start(); err != nil {
		return nil, err
	}

	return func() {
		_ = watchdog.Process.Kill() // fails only if it has exited
		_ = watchdog.Wait()
	}, nil
}
