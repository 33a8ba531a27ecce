package engine

import (
	"time"

	"github.com/posnet/posnet/node/admission"
	"github.com/posnet/posnet/node/types"
)

// maxStallLogInterval is the longest time between two reports of the same stall.
const maxStallLogInterval = time.Hour

// logStall logs that the current height gets no block, with the validators that announced a candidate but
// did not propose it. It repeats that at growing intervals.
func (e *Engine) logStall() {
	e.metrics.withholding.Reset()
	for _, name := range e.validatorNames(e.consensusStatus.Load().Withholding) {
		e.metrics.withholding.WithLabelValues(name).Set(1)
	}
	since := e.admission.DecidingSince()
	stalled := e.clock.Now().Sub(since)
	if since.IsZero() || stalled < max(admission.StallTimeout, e.nextStallLog) {
		return
	}
	e.nextStallLog = stalled + min(stalled, maxStallLogInterval)
	view, validators := e.consensusStatus.Load(), e.chain.Next().Validators
	args := []any{
		"height", view.Height, "round", view.Round, "for", stalled.Round(time.Second),
		"onlineStake", e.onlineStake(), "totalStake", validators.Total(),
	}
	if len(view.Withholding) > 0 {
		args = append(args, "withholding", e.validatorNames(view.Withholding))
	}
	e.log.Warn("no block was committed for a while", args...)
}

// validatorNames returns the names of validators.
func (e *Engine) validatorNames(keys []types.PublicKey) []string {
	var names []string
	for _, key := range keys {
		names = append(names, e.chain.Name(key))
	}
	return names
}

// checkClock logs once that the clock is behind the newest block. A slow clock does not stop the
// chain, but beyond maxClockDrift this node rejects new blocks of nodes with correct clocks.
func (e *Engine) checkClock() {
	behind := e.chain.Head().Time.Sub(types.TimeOf(e.clock.Now()))
	if behind > maxClockDrift && !e.clockBehind {
		e.log.Warn("the clock is behind the newest block: set it", "behind", behind.Round(time.Second))
	}
	e.clockBehind = behind > maxClockDrift
}
