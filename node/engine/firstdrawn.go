package engine

import (
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
)

// With staking, only blocks of the first-drawn validator pay a reward and count absences. A validator that could
// make the others miss that turn would get all rewards, and jail them by omitting their signatures.

// mustNotPass reports whether this validator builds a block for a height that another one has started, whatever its
// own builder rule says.
func (e *Engine) mustNotPass() bool {
	return e.staking != nil && e.chain.Next().Draw.Winner(0) == e.self
}

// setTimer starts a timer of the core.
func (e *Engine) setTimer(a consensus.SetTimer) {
	var extra time.Duration
	if e.staking != nil && a.Timer.Kind == consensus.ProposeTimer {
		// The proposer may wait for a precommit that this node has: its validator can withhold it from one peer.
		extra = e.staking.attendance.TimeLeft(e.clock.Now())

		// Likewise, the message that has started this height may not have gone to the proposer.
		if next := e.chain.Next(); a.Timer.Sequence == 0 && !e.candidateReady && !e.mustNotPass() {
			e.options.Links.Send(next.Draw.Winner(0), p2p.KindBlockNeeded, encodeBlockNeeded(next.Height))
		}
	}

	e.clock.AfterFunc(a.After+extra, func() { e.postEvent(consensus.TimerFired{Timer: a.Timer}) })
}
