// Package await polls conditions in tests.
package await

import (
	"testing"
	"time"
)

const (
	// Timeout is how long a test waits for an event that must occur. It tolerates a busy machine.
	Timeout = 2 * time.Minute
	// The interval doubles with each attempt up to maxPollInterval, because an attempt can be a request
	// to an API server.
	minPollInterval, maxPollInterval = 5 * time.Millisecond, 80 * time.Millisecond
)

// NoError calls condition until it returns nil. After Timeout it fails the test with the last
// error.
func NoError(t testing.TB, what string, condition func() error) {
	t.Helper()
	NoErrorWithin(t, Timeout, what, condition)
}

// NoErrorWithin is like NoError, with another timeout.
func NoErrorWithin(t testing.TB, timeout time.Duration, what string, condition func() error) {
	t.Helper()
	end, interval := time.Now().Add(timeout), minPollInterval
	for {
		err := condition()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("not within %v: %s: %v", timeout, what, err)
		}
		time.Sleep(interval)
		interval = min(2*interval, maxPollInterval)
	}
}
