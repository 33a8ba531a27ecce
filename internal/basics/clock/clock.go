// Package clock provides the time and timers as an interface, so that the
// simulator can run the parts of a node under a virtual clock.
package clock

import "time"

// Clock provides the current time and timers.
type Clock interface {
	Now() time.Time
	// AfterFunc calls f once after d, unless the timer is stopped before. The
	// system clock calls f in a goroutine of its own.
	AfterFunc(d time.Duration, f func()) Timer
}

// Timer is a call that Clock.AfterFunc scheduled.
type Timer interface {
	// Stop cancels the call and reports whether it was still pending.
	Stop() bool
}

// System is the clock of the operating system.
type System struct{}

// Now returns time.Now.
func (System) Now() time.Time { return time.Now() }

// AfterFunc calls time.AfterFunc.
func (System) AfterFunc(d time.Duration, f func()) Timer { return time.AfterFunc(d, f) }
