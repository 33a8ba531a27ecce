package health

import (
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/pool/admission"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxStallLogInterval is the longest time between two reports of the same stall.
const maxStallLogInterval = time.Hour

// StallLog reports heights that get no block. Only the main loop may call it. All fields are required but Halt.
type StallLog struct {
	Chain       *chain.Chain
	Clock       clock.Clock
	Logger      *slog.Logger
	Withholding *prometheus.GaugeVec // for the validators of consensus.Status.Withholding

	Consensus     func() *consensus.Status
	DecidingSince func() time.Time // zero while no block is in progress
	OnlineStake   func() uint64
	Halt          func() *message.Halt // returns nil if there is no known cause

	next time.Duration // without a block at this height, after which to log that again
}

// Reset starts a new height.
func (l *StallLog) Reset() { l.next = 0 }

// Check logs that the current height gets no block, with the validators that announced a candidate but
// did not propose it. It repeats that at growing intervals.
func (l *StallLog) Check() {
	l.Withholding.Reset()
	for _, name := range l.validatorNames(l.Consensus().Withholding) {
		l.Withholding.WithLabelValues(name).Set(1)
	}
	since := l.DecidingSince()
	stalled := l.Clock.Now().Sub(since)
	if since.IsZero() || stalled < max(admission.StallTimeout, l.next) {
		return
	}
	l.next = stalled + min(stalled, maxStallLogInterval)
	view, validators := l.Consensus(), l.Chain.Next().Validators
	args := []any{
		"height", view.Height, "round", view.Round, "for", stalled.Round(time.Second),
		"onlineStake", l.OnlineStake(), "totalStake", validators.Total(),
	}
	if l.Halt != nil && validators.IsQuorum(l.OnlineStake()) { // otherwise the stakes show the cause
		if halt := l.Halt(); halt != nil {
			args = append(args, "cause", halt.Message)
		}
	}
	if len(view.Withholding) > 0 {
		args = append(args, "withholding", l.validatorNames(view.Withholding))
	}
	l.Logger.Warn("no block was committed for a while", args...)
}

// validatorNames returns the names of validators.
func (l *StallLog) validatorNames(keys []types.PublicKey) []string {
	var names []string
	for _, key := range keys {
		names = append(names, l.Chain.Name(key))
	}
	return names
}
