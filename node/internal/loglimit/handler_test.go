package loglimit

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
)

// recorder records what is logged.
type recorder struct {
	slog.Handler
	records []slog.Record
}

func (r *recorder) Handle(_ context.Context, one slog.Record) error {
	r.records = append(r.records, one)
	return nil
}

func TestHandler(t *testing.T) { synctest.Test(t, testHandler) }

func testHandler(t *testing.T) {
	out := &recorder{Handler: slog.DiscardHandler}
	h := New(out, clock.System{})
	log := func(level slog.Level, message, peer string, times int) (logged int) {
		t.Helper()
		before := len(out.records)
		for range times {
			r := slog.NewRecord(time.Now(), level, message, 0)
			r.Add("height", 7, "peer", peer)
			if err := h.Handle(t.Context(), r); err != nil {
				t.Error(err)
			}
		}
		return len(out.records) - before
	}
	for _, c := range []struct {
		level         slog.Level
		message, peer string
		times, want   int
	}{
		{slog.LevelWarn, "invalid message", "a", 100, burst},
		{slog.LevelWarn, "invalid message", "a", 1, 0},
		{slog.LevelWarn, "invalid message", "b", 1, 1},
		{slog.LevelWarn, "invalid block", "a", 1, 1},
		{slog.LevelInfo, "invalid message", "a", 100, 100},
		{slog.LevelError, "invalid message", "a", 100, 100},
	} {
		if got := log(c.level, c.message, c.peer, c.times); got != c.want {
			t.Errorf("%d of %d records %q about %s at level %v are logged, want %d", got, c.times, c.message, c.peer, c.level, c.want)
		}
	}
	time.Sleep(interval)
	if log(slog.LevelWarn, "invalid message", "a", 1) != 1 {
		t.Fatal("nothing is logged in the next interval")
	}
	suppressed := int64(0)
	out.records[len(out.records)-1].Attrs(func(a slog.Attr) bool {
		if a.Key == "suppressed" {
			suppressed = a.Value.Int64()
		}
		return true
	})
	if suppressed != 101-burst {
		t.Errorf("%d warnings are reported as suppressed", suppressed)
	}
}

// Loggers with other attributes share the limit, and anybody can create peers without end.
func TestHandlerSharesLimit(t *testing.T) {
	out := &recorder{Handler: slog.DiscardHandler}
	h := New(out, clock.System{})
	for _, h := range []slog.Handler{h, h.WithAttrs([]slog.Attr{slog.String("node", "a")}), h.WithGroup("g")} {
		if got := h.(*Handler).limiter; got == nil {
			t.Error("a logger has no limit")
		}
	}
	for i := range 3 * maxKeys {
		h.limiter.allow(key{peer: time.Duration(i).String()})
	}
	if n := len(h.limiter.counters); n > maxKeys {
		t.Errorf("%d counters are kept", n)
	}
}
