// Package loglimit limits how often peers and clients can cause the same warning, so that
// they cannot flood the log.
package loglimit

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
)

const (
	// burst is how many equal warnings about one peer are logged per interval. The next
	// one that is logged has the number of the others under the key "suppressed".
	burst    = 10
	interval = time.Minute
	// maxKeys limits the memory: some kinds of warnings for each of a hundred peers.
	maxKeys = 1_000
)

// Handler passes log records on, except for warnings that exceed the limit. Warnings are
// equal if they have the same message and the same value under the key "peer".
type Handler struct {
	slog.Handler
	limiter *limiter
}

// New returns a handler that passes records to next.
func New(next slog.Handler, c clock.Clock) *Handler {
	return &Handler{next, &limiter{clock: c, counters: map[key]counter{}}}
}

// Handle implements slog.Handler.
func (h *Handler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level != slog.LevelWarn {
		return h.Handler.Handle(ctx, r)
	}
	k := key{message: r.Message}
	r.Attrs(func(a slog.Attr) bool {
		if a.Key == "peer" {
			k.peer = a.Value.String()
		}
		return k.peer == ""
	})
	ok, suppressed := h.limiter.allow(k)
	if !ok {
		return nil
	}
	if suppressed > 0 {
		r = r.Clone()
		r.AddAttrs(slog.Int("suppressed", suppressed))
	}
	return h.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &Handler{h.Handler.WithAttrs(attrs), h.limiter}
}

// WithGroup implements slog.Handler.
func (h *Handler) WithGroup(name string) slog.Handler {
	return &Handler{h.Handler.WithGroup(name), h.limiter}
}

type key struct{ message, peer string }

// counter counts the equal warnings of one interval.
type counter struct {
	start time.Time
	count int
}

type limiter struct {
	clock    clock.Clock
	mu       sync.Mutex
	counters map[key]counter
}

// allow reports whether to log a warning, and how many were suppressed before it.
func (l *limiter) allow(k key) (ok bool, suppressed int) {
	now := l.clock.Now()
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.counters) == maxKeys {
		clear(l.counters)
	}
	c := l.counters[k]
	if now.Sub(c.start) >= interval {
		suppressed = max(0, c.count-burst)
		c = counter{start: now}
	}
	c.count++
	l.counters[k] = c
	return c.count <= burst, suppressed
}
