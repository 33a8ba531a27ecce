package cluster

import (
	"context"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/health/catchup"
)

// catchUpLimit is the time limit of a context. It begins again whenever a poll under that context finds a node catching up.
type catchUpLimit struct {
	limit time.Duration
	timer *time.Timer
	watch catchup.Watch
}

type catchUpLimitKey struct{}

// withCatchUpTimeout is like context.WithTimeoutCause, but the limit does not end while a node replays the chain. Only one
// goroutine may poll with the context.
func withCatchUpTimeout(ctx context.Context, limit time.Duration, cause error) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	l := &catchUpLimit{limit: limit, timer: time.AfterFunc(limit, func() { cancel(cause) })}

	return context.WithValue(ctx, catchUpLimitKey{}, l), func() {
		l.timer.Stop()
		cancel(nil)
	}
}

// observeHeights passes the heights of a poll to the limit of the context, if that is one of withCatchUpTimeout.
func observeHeights(ctx context.Context, heights map[string]uint64) {
	if l, hasLimit := ctx.Value(catchUpLimitKey{}).(*catchUpLimit); hasLimit && l.watch.Observe(heights) {
		l.timer.Reset(l.limit)
	}
}

func heightsInTest(t *v1alpha1.PosTest) map[string]uint64 {
	heights := map[string]uint64{}
	for _, n := range t.Status.Nodes {
		heights[n.Name] = uint64(n.Height)
	}
	return heights
}
