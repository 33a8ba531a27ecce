package proposer

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

// Each node counts idle from its own commit, and pool.age from the arrival in its own pool. So equal rules become true
// at slightly different times. A drawn validator whose rule is still false passes, and the validator with the fastest
// disk would win the turns of the others. Two waits prevent that:
//
//   - The first-drawn validator starts the height at once, and all others only after TurnGracePeriod.
//   - A drawn validator does not pass if its rule becomes true within TurnGracePeriod.
//
// Each wait is sufficient. Both are needed next to nodes up to release 0.6.0, which have neither.

const (
	// TurnGracePeriod is twice the 50 ms by which commits may differ without the loss of a turn. A block is late by
	// this time if the first-drawn participant is down, is a guest, or has a rule that is false.
	TurnGracePeriod = 100 * time.Millisecond

	// alarmHorizon is how far ahead the alarm is set. It must exceed the time between two ticks of the engine, which
	// evaluate the rule about once per second. Until then, a distant threshold costs neither an evaluation nor a timer.
	alarmHorizon = 2 * time.Second
)

// watchRule sets the alarm if time will soon make the rule true.
func (b *Builder) watchRule() {
	if b.Rule.isHeld() {
		return
	}
	if wait, ok := b.Forecast.untilTrue(b.Rule.inputs(), alarmHorizon); ok {
		b.Alarm.set(wait)
	}
}

// yieldToFirstDrawn reports whether this validator, whose rule is true, still leaves the start of the height to the
// first-drawn one. If so, it sets the alarm.
func (b *Builder) yieldToFirstDrawn() bool {
	if b.Rule.isHeld() {
		return false
	}

	wait, isRecent := b.Forecast.untilTrueFor(b.Rule.inputs(), TurnGracePeriod)
	if !isRecent || b.Chain.Next().Draw.Winner(0) == b.Self {
		return false
	}

	b.Alarm.set(wait)
	return true
}

// UntilRuleHolds returns how long this validator waits for its rule, instead of passing the turn of a winner.
func (b *Builder) UntilRuleHolds(winner types.PublicKey) time.Duration {
	if winner != b.Self { // the block of a guest does not depend on the rule
		return 0
	}

	wait, _ := b.Forecast.untilTrue(b.Rule.inputs(), TurnGracePeriod)
	return wait
}
