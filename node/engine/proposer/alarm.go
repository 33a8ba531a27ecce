package proposer

import (
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
)

// Alarm makes a call at the earliest of the times that it was set to. It has at most one timer, which it keeps if a
// busy pool sets the same time for each record. Only the main loop may call it.
type Alarm struct {
	Clock   clock.Clock
	Enqueue func(call func()) // makes a call on the main loop
	Call    func()

	pending *alarmTimer // nil if the alarm is not set
}

type alarmTimer struct {
	clock.Timer
	due time.Time
}

// set makes the alarm go off after a wait, unless it goes off earlier.
func (a *Alarm) set(wait time.Duration) {
	due := a.Clock.Now().Add(wait)
	if a.pending != nil && !due.Before(a.pending.due) {
		return
	}
	a.cancel()

	timer := &alarmTimer{due: due}
	a.pending = timer
	timer.Timer = a.Clock.AfterFunc(wait, func() {
		a.Enqueue(func() { a.goOff(timer) })
	})
}

// goOff ignores a timer that was canceled while its call was queued.
func (a *Alarm) goOff(timer *alarmTimer) {
	if a.pending == timer {
		a.pending = nil
		a.Call()
	}
}

func (a *Alarm) cancel() {
	if a.pending != nil {
		a.pending.Stop()
		a.pending = nil
	}
}
