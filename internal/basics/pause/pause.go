// Package pause sleeps until a context ends.
package pause

import (
	"context"
	"time"
)

// For sleeps for a duration. It reports whether that has passed before the end of ctx.
func For(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()

	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return ctx.Err() == nil
	}
}
