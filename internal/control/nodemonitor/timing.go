package nodemonitor

import (
	"cmp"
	"context"
	"time"

	"k8s.io/utils/clock"

	"github.com/posnet/posnet/internal/control/poll"
)

// Timing lets tests and simulations replace the clock and the timeout of polls. The zero value is the timing of production.
type Timing struct {
	// Clock is the source of all recorded times, and of the pauses between polls. It defaults to the real clock.
	Clock clock.WithDelayedExecution
	// RequestTimeout limits the requests to one node during a poll. It passes in real time, and defaults to two seconds.
	RequestTimeout time.Duration
	// Simulator, if set, runs a monitor in virtual time.
	Simulator Simulator
}

// Simulator replaces the sockets and the goroutines of a monitor.
type Simulator interface {
	// Dial connects to a node. It is called concurrently, for different nodes. onReset follows if the node ends the connection.
	Dial(address string, onReset func()) (poll.Connection, error)
	// Schedule calls run at once, and then after each interval that it returns, until ctx ends. A value in wake ends
	// the interval early.
	Schedule(ctx context.Context, wake <-chan struct{}, run func(isWoken bool) time.Duration)
}

// WithDefaults returns the timing with the values of production for a missing clock or timeout.
func (t Timing) WithDefaults() Timing {
	if t.Clock == nil {
		t.Clock = clock.RealClock{}
	}
	t.RequestTimeout = cmp.Or(t.RequestTimeout, requestTimeout)

	return t
}
