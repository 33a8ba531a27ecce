//go:build !linux

package jitter

import (
	"runtime"
	"time"
)

// sleep only yields, because time.Sleep would advance the clock of testing/synctest.
func sleep(time.Duration) {
	runtime.Gosched()
}
