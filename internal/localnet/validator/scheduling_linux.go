package validator

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// withTimerSlack gives the slack to the processes that start creates, which inherit that of its thread. If a sandbox
// forbids it, the processes only need more processor time.
func withTimerSlack(slack time.Duration, start func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread and its setting end with this goroutine

		_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(slack), 0, 0, 0)
		result <- start()
	}()

	return <-result
}
