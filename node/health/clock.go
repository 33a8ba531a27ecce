package health

import (
	"log/slog"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/config/clockfile"
	"github.com/posnet/posnet/node/types"
)

// ClockCheck compares the clock of the node with the times of blocks. All fields are required.
type ClockCheck struct {
	Clock    clock.Clock
	Offset   *clockfile.Offset // of the chain's time; may be nil
	Logger   *slog.Logger
	MaxDrift time.Duration // how far the time of a proposal may be ahead of the clock

	isBehind bool // and that is logged
}

// Check logs once that the clock is behind the newest block. A slow clock does not stop the
// chain, but beyond MaxDrift this node rejects new blocks of nodes with correct clocks.
func (c *ClockCheck) Check(newest types.Time) {
	behind := newest.Sub(c.Offset.ChainTime(c.Clock.Now()))
	if behind > c.MaxDrift && !c.isBehind {
		c.Logger.Warn("the clock is behind the newest block: set it", "behind", behind.Round(time.Second))
	}
	c.isBehind = behind > c.MaxDrift
}
