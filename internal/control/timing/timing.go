// Package timing lets tests replace the clock and the delays of the operator, without exported fields in its
// public types. It does not import client-go, because the monitor also runs without a cluster.
package timing

import (
	"context"
	"time"

	"k8s.io/utils/clock"

	"github.com/posnet/posnet/internal/control/poll"
)

// Overrides replace the timing of production. The zero value replaces nothing.
type Overrides struct {
	// Clock is the source of all times that the operator records or compares, and of the pauses between polls.
	Clock clock.WithDelayedExecution
	// RequestTimeout limits the requests to one node during a poll. It passes in real time.
	RequestTimeout time.Duration
	// SnapshotRetryInterval is the interval at which PosSnapshots that are not ready are reconciled, in real time.
	SnapshotRetryInterval time.Duration
	// ShutdownTimeout limits how long the shutdown waits for running reconciles, in real time.
	ShutdownTimeout time.Duration
	// Simulator runs a monitor in virtual time.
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

// Holder gives overrides to the struct that embeds it. It has no exported members.
type Holder struct {
	overrides Overrides
}

func (h *Holder) holder() *Holder { return h }

// Target is a pointer to a struct that embeds Holder.
type Target interface {
	holder() *Holder
}

// Set sets the overrides of a target that is not in use yet.
func Set(t Target, o Overrides) { t.holder().overrides = o }

// Of returns the overrides of a target. Their Clock is never nil.
func Of(t Target) Overrides {
	o := t.holder().overrides
	if o.Clock == nil {
		o.Clock = clock.RealClock{}
	}
	return o
}
