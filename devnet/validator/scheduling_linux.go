package validator

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// timeSlice lets a node verify a quorum and send its vote to all peers in one turn. Linux ignores it before 6.12.
const timeSlice = 20 * time.Millisecond

// apply gives the settings to the processes that start creates, which inherit those of its thread. If a sandbox forbids
// them, the processes only need more processor time.
func (s scheduling) apply(start func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread and its settings end with this goroutine

		_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(s.timerSlack), 0, 0, 0)
		if attr, err := unix.SchedGetAttr(0, 0); s.isBatch && err == nil && attr.Policy == unix.SCHED_NORMAL {
			attr.Policy = unix.SCHED_BATCH
			attr.Runtime = uint64(timeSlice)
			_ = unix.SchedSetAttr(0, attr, 0)
		}

		result <- start()
	}()

	return <-result
}
