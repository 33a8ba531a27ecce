package duties

import "time"

// Pace is the time between blocks that no builder rule asks for. The first draw of a validator, epochs, jail terms and
// unbondings count blocks: with the defaults they take 4, 5, 15 and 50 seconds on an idle chain.
const Pace = 250 * time.Millisecond

// pacer keeps such blocks apart.
type pacer struct {
	*Config
	pacedHeight uint64 // the timer for a paced block of this height is set
}

// isPaced reports whether Pace has passed since the head. Otherwise it sets a timer.
func (p *pacer) isPaced() bool {
	wait := p.untilPaced()
	if height := p.Chain.Next().Height; wait > 0 && p.pacedHeight != height {
		p.pacedHeight = height
		p.Clock.AfterFunc(wait, func() { p.Enqueue(p.Reevaluate) })
	}

	return wait == 0
}

// untilPaced returns the time until a block that no builder rule asks for. A clock that was set back does not prolong it.
func (p *pacer) untilPaced() time.Duration {
	if idle := p.Idle(); idle >= 0 {
		return max(0, Pace-idle)
	}

	return 0
}
