package jitter

import (
	"syscall"
	"time"
)

// sleep takes real time, also under testing/synctest, whose clock it does not advance.
func sleep(d time.Duration) {
	duration := syscall.NsecToTimespec(d.Nanoseconds())
	_ = syscall.Nanosleep(&duration, nil) // a signal only shortens the pause
}
