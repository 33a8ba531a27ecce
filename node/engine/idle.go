package engine

import "time"

// commitEstimate is when the head was committed. The overview in node/engine/proposer/timing.go explains its use.
type commitEstimate struct {
	earliest    time.Time     // the origin of idle
	uncertainty time.Duration // by how much the commit may have been later
}

// idle returns the time since the head was committed.
func (e *Engine) idle() time.Duration { return e.clock.Now().Sub(e.lastCommit.earliest) }

// estimateHeadCommit is for a head that this process has fetched or found on its disk. The others committed it between the
// time in its header and now. The propose timeout limits the uncertainty, because it can delay a block.
func (e *Engine) estimateHeadCommit() commitEstimate {
	head, now := e.chain.Head(), e.clock.Now()
	built := e.options.Offset.HostTime(head.Time)

	switch {
	case built.After(now): // the clock was set back, or that of the proposer is ahead
		return commitEstimate{earliest: now}
	case head.Height == 0: // all nodes count from the same genesis
		return commitEstimate{earliest: built}
	}

	limit := time.Duration(e.options.Config.Consensus.ProposeTimeout)
	return commitEstimate{earliest: built, uncertainty: min(now.Sub(built), limit)}
}
