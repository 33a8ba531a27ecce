package engine

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/node/clock"
	"github.com/posnet/posnet/node/errdefs"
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
		go r.repeat(interval, interval <= maxAlignedInterval, call)
		return
	}

	r.clock.AfterFunc(interval, func() {
		r.enqueueCall(func() {
			r.every(interval, call)
			call()
		})
	})
}

// everyAligned is like every. With the system's clock, all nodes make the call at the same moments, whatever the interval.
// A node then wakes up once for the reports of all its peers, instead of once for each.
func (r *runner) everyAligned(interval time.Duration, call func()) {
	if r.hasSystemClock() {
		go r.repeat(interval, true, call)
		return
	}

	r.every(interval, call)
}

func (r *runner) hasSystemClock() bool {
	_, isSystem := r.clock.(clock.System)
	return isSystem
}

// maxAlignedInterval leaves out the longer intervals of every, which count from the start of the node.
const maxAlignedInterval = time.Second

// repeat is every for the system's clock. It saves wake-ups, and leaves no timer that would keep a closed engine in memory.
func (r *runner) repeat(interval time.Duration, isAligned bool, call func()) {
	for {
		wait := interval
		if isAligned {
			wait = pause.Aligned(r.clock.Now(), interval)
		}

		if !pause.For(r.ctx, wait) || r.callAndWait(r.ctx, call) != nil {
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
