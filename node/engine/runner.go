package engine

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/node/rpc/errdefs"
)

// runner queues the calls for the main loop, until the engine is closed or fails. It is safe for concurrent use.
type runner struct {
	clock clock.Clock
	log   *slog.Logger

	calls    chan func()
	ctx      context.Context // ends with Close, or when the engine fails
	cancel   context.CancelFunc
	wg       sync.WaitGroup
	fatalErr atomic.Pointer[error]
	failed   chan struct{} // closed after fatalErr is set
}

func newRunner(c clock.Clock, log *slog.Logger) *runner {
	r := &runner{clock: c, log: log, calls: make(chan func(), maxQueuedCalls), failed: make(chan struct{})}
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

// fail stops the engine after a fatal error: the disk failed, or a quorum decided an invalid block. If
// it continued, the validator might equivocate.
func (r *runner) fail(err error) {
	if r.fatalErr.CompareAndSwap(nil, &err) {
		r.log.Error("node stopped", "error", err)
		close(r.failed)
		r.cancel()
	}
}

// stopping reports whether the engine was closed or has failed.
func (r *runner) stopping() bool { return r.ctx.Err() != nil }

// every repeats a call on the main loop.
func (r *runner) every(interval time.Duration, call func()) {
	if r.hasSystemClock() {
		wait := func(time.Time) time.Duration { return interval }
		if interval <= maxAlignedInterval {
			wait = func(now time.Time) time.Duration { return pause.Aligned(now, interval) }
		}

		go r.repeat(wait, call)
		return
	}

	r.clock.AfterFunc(interval, func() {
		r.enqueueCall(func() {
			r.every(interval, call)
			call()
		})
	})
}

// everyAligned is like every. With the system's clock, it makes the call at multiples of a step, which divides the interval.
// A node then wakes up once for the reports of many peers, instead of once for each. A longer interval still counts from the start
// of the node, so that large reports do not all leave at the same moment.
func (r *runner) everyAligned(interval, step time.Duration, call func()) {
	if r.hasSystemClock() {
		go r.repeat(func(now time.Time) time.Duration { return interval - step + pause.Aligned(now, step) }, call)
		return
	}

	r.every(interval, call)
}

func (r *runner) hasSystemClock() bool {
	_, isSystem := r.clock.(clock.System)
	return isSystem
}

// maxAlignedInterval is the longest interval that runner.every aligns with the system's clock, so that several timers
// share one wake-up. A longer interval counts from the start of the node instead.
const maxAlignedInterval = time.Second

// repeat is every for the system's clock. It saves wake-ups, and leaves no timer that would keep a closed engine in memory.
func (r *runner) repeat(untilNext func(now time.Time) time.Duration, call func()) {
	for {
		if !pause.For(r.ctx, untilNext(r.clock.Now())) || r.callAndWait(r.ctx, call) != nil {
			return
		}
	}
}

// enqueueCall makes a call on the main loop later. The main loop itself must not use it: it might wait
// for itself.
func (r *runner) enqueueCall(call func()) {
	select {
	case r.calls <- call:
	case <-r.ctx.Done():
	}
}

// callAndWait makes a call on the main loop and waits for it. If it returns an error, the call may
// still be made later.
func (r *runner) callAndWait(ctx context.Context, call func()) error {
	done := make(chan struct{})
	calls := r.calls // nil once the call is queued
	for {
		select {
		case calls <- func() { call(); close(done) }:
			calls = nil
		case <-done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-r.ctx.Done():
			return errdefs.ErrStopping
		}
	}
}
