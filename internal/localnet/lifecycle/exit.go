package lifecycle

import (
	"errors"
	"time"

	"github.com/posnet/posnet/internal/localnet/validator"
)

// The delay before a restart doubles with each exit. It starts at the minimum again after the process
// has run for backoffResetAfter.
const (
	MinRestartDelay   = time.Second
	maxRestartDelay   = 30 * time.Second
	backoffResetAfter = time.Minute
)

// Backoff computes the delays before the restarts of one validator.
type Backoff struct {
	delay time.Duration // the last one
}

// Next returns the delay after the exit of a process that has run for some time.
func (b *Backoff) Next(uptime time.Duration) time.Duration {
	b.delay = min(max(2*b.delay, MinRestartDelay), maxRestartDelay)
	if uptime >= backoffResetAfter {
		b.delay = MinRestartDelay
	}
	return b.delay
}

// Exit is the end of one attempt to run a validator's process.
type Exit struct {
	Err          error // see validator.Runner.Run
	HasRun       bool  // false if an error has prevented the attempt
	IsFirstStart bool  // it was the first attempt since the network has started
}

// FailsNetworkStart reports whether the exit is an error of the command that has started the network.
func (e Exit) FailsNetworkStart() bool { return e.IsFirstStart && e.isStartError() }

// IsCrash reports whether the exit counts against the node in a test.
func (e Exit) IsCrash() bool { return e.Err != nil && !e.FailsNetworkStart() }

// ShutdownError returns the error of a stop that was requested with a cause. A stop can coincide with a start that
// fails, or a kill with a crash. Neither is a failed shutdown.
func (e Exit) ShutdownError(cause error) error {
	hasStarted := e.HasRun && !e.isStartError()
	if !hasStarted || errors.Is(cause, validator.ErrKill) {
		return nil
	}
	return e.Err
}

func (e Exit) isStartError() bool { return errors.As(e.Err, new(validator.StartError)) }
