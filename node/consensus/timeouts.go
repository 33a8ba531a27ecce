package consensus

import "time"

// Timing of the core. Other timeouts are derived from the propose timeout.
const (
	// announceDelay is the delay before announcing a candidate. Under load, the proposal arrives
	// first and makes the announcement unnecessary.
	announceDelay = 5 * time.Millisecond

	// timeoutGrowthDivisor determines the growth of timeouts: a quarter of the base for each round
	// with a timeout. They eventually exceed any network delay.
	timeoutGrowthDivisor = 4
	// voteTimeoutDivisor determines the timeout for votes, a third of that for proposals, because
	// votes are small and need no execution.
	voteTimeoutDivisor = 3
	// maxTimeout limits the growth, so that a network recovers quickly after a long partition.
	maxTimeout = time.Minute

	// The delay before repeating a schedule doubles from minRestartDelay to maxRestartDelay. It is
	// initially hardly noticeable and later limits the load.
	minRestartDelay = 100 * time.Millisecond
	maxRestartDelay = 5 * time.Second

	// gossipIntervalActive is the interval for detecting lost messages while a height is in
	// progress, and gossipIntervalIdle otherwise. See also activeGossipInterval.
	gossipIntervalActive = 250 * time.Millisecond
	gossipIntervalIdle   = 2 * time.Second
	// maxSkippedGossips limits the number of consecutive gossip timers without a status while a height
	// makes progress but does not end.
	maxSkippedGossips = 3
)

// LockstepTimeout is the time that AwaitProposers adds. It outlasts the stall of a process on a busy host, and ends
// before posnet mine gives up.
const LockstepTimeout = 40 * time.Second

// timeout increases base for each round of this height with a timeout. The paper counts all rounds.
// But rounds that end early because of passes, of which there can be thousands, say nothing about
// the network delay.
func (c *Core) timeout(base time.Duration) time.Duration {
	limit := max(base, maxTimeout)
	extra := min(c.timedOutRounds, int64(timeoutGrowthDivisor*(limit/max(base, 1))))
	return min(base+base/timeoutGrowthDivisor*time.Duration(extra), limit)
}

// restartDelay returns the delay before repeating the schedule after a number of consecutive failed
// ones.
func restartDelay(failed int64) time.Duration {
	const doublings = 6 // minRestartDelay<<6 is more than maxRestartDelay
	return min(minRestartDelay<<min(failed-1, doublings), maxRestartDelay)
}

// setTimer emits a SetTimer. count distinguishes timers of the same kind.
func (c *Core) setTimer(kind TimerKind, count int64, after time.Duration) {
	t := Timer{Kind: kind, Height: c.height, Sequence: uint32(count)}
	c.timers[kind] = t
	c.emit(SetTimer{Timer: t, After: after})
}

// onTimer ignores timers that were replaced, have fired already, or belong to another height.
func (c *Core) onTimer(t Timer) {
	if int(t.Kind) >= NumTimerKinds || t.Height == 0 || c.timers[t.Kind] != t {
		return
	}
	c.timers[t.Kind] = Timer{}
	switch t.Kind {
	case BlockIntervalTimer:
		c.onTimeoutBlockInterval()
	case AnnounceTimer:
		c.onTimeoutAnnounce()
	case ScheduleRestartTimer:
		c.onTimeoutScheduleRestart()
	case ProposeTimer:
		c.onTimeoutPropose(int64(t.Sequence))
	case PrevoteTimer:
		c.onTimeoutPrevote(int64(t.Sequence))
	case PrecommitTimer:
		c.onTimeoutPrecommit(int64(t.Sequence))
	case GossipTimer:
		c.onGossipTimer()
	}
}
