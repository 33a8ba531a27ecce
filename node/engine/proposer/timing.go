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
// Each wait is sufficient on its own. Both affect whose turn it is, so all nodes of a network should have the same ones.
//
// Those waits bridge 200 ms. A slow disk or a slow network needs more, so idle has two origins:
//
//   - The commit is the late origin. A validator starts a height by it.
//   - The time in the head's header is the early origin, and the same for all. A drawn validator passes only if its rule is
//     false by both origins. The proposer chose that time, and no peer can verify it. If it could start a height, a
//     validator whose clock is ahead would be the first at each one.
//
// A node that has fetched the head, or has restarted, knows only the early origin. The commit was between that and the
// moment when the node got the head. Unless it is drawn first, the node also waits for this uncertainty, but at most for
// the propose timeout. pool.age does not count from a block, and needs no such wait.
//
// For example, the rule is "idle >= duration('2s')", and the header has the time 0. Alice commits at 0.3 s, bob with his slow
// disk at 0.7 s, and carol fetches the block at 0.9 s. Bob is drawn first. Alice starts the height at 0.3 + 2 + 0.1 = 2.4 s.
// Bob has been idle for only 1.7 s, but the header is 2.4 s old, so he proposes. Carol would wait until 0.9 + 2 + 0.1 = 3 s.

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

	in := b.Rule.inputs()
	graceWait, isInGrace := b.Forecast.untilTrueFor(in, TurnGracePeriod)
	idleWait, isUncertain := b.Forecast.ofIdle().untilTrueFor(in, TurnGracePeriod+b.IdleUncertainty())

	mayBeEarly := isInGrace || isUncertain
	if !mayBeEarly || b.Chain.Next().Draw.Winner(0) == b.Self {
		return false
	}

	b.Alarm.set(max(graceWait, idleWait))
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
