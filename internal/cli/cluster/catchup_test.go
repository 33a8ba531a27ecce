package cluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestTimeoutBeginsAgainDuringAReplay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit, replay = time.Minute, time.Hour
		ctx, cancel := withCatchUpTimeout(t.Context(), limit, context.DeadlineExceeded)
		defer cancel()

		start := time.Now()
		err := poll(ctx, func(string) {}, func() (string, error) {
			observeHeights(ctx, map[string]uint64{"alice": 1_000_000, "bob": uint64(min(time.Since(start), replay).Seconds())})
			return "bob is behind", nil
		})

		if waited := time.Since(start); waited != replay+limit || err == nil {
			t.Errorf("the wait has ended after %v with %v", waited, err)
		}
	})
}
