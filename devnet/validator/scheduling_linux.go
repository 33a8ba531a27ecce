package validator

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// timerSlack is how late timers may be. Without it, the monitor thread of each Go runtime wakes up every 70 µs,
	// which takes a sixth of the processor time.
	timerSlack = 4 * time.Millisecond
	// timeSlice lets a node verify a quorum and send its vote to all peers in one turn. Linux ignores it before 6.12.
	timeSlice = 20 * time.Millisecond
)

// withBatchScheduling makes the kernel switch less often between the processes that start creates. They inherit the
// settings of its thread. If a sandbox forbids these, the processes only need more processor time.
func withBatchScheduling(start func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread() // the thread and its settings end with this goroutine

		_ = unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(timerSlack), 0, 0, 0)
		if attr, err := unix.SchedGetAttr(0, 0); err == nil && attr.Policy == unix.SCHED_NORMAL {
			attr.Policy = unix.SCHED_BATCH
			attr.Runtime = uint64(timeSlice)
			_ = unix.SchedSetAttr(0, attr, 0)
		}

		result <- start()
	}()

	return <-result
}
