package quota

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestOriginsTakeTurnsAndCheapRequestsAreFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSemaphore(1)
		s.Acquire(t.Context(), "", 0)

		var order []string
		for _, r := range []struct {
			name, address string
			cost          int
		}{
			{"large 1", "127.0.0.1:1", 10_000},
			{"large 2", "127.0.0.1:2", 10_000},
			{"large 3", "127.0.0.1:3", 10_000},
			{"small", "127.0.0.1:4", 50},
			{"other origin", "127.0.0.2:1", 20_000},
		} {
			go func() {
				s.Acquire(t.Context(), r.address, r.cost)
				order = append(order, r.name)
				s.Release()
			}()
			synctest.Wait()
		}

		s.Release()
		synctest.Wait()

		if want := []string{"small", "other origin", "large 1", "large 2", "large 3"}; !slices.Equal(order, want) {
			t.Errorf("the order is %q, want %q", order, want)
		}
	})
}

func TestTimeoutLosesNoSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewSemaphore(1)
		s.Acquire(t.Context(), "", 0)

		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if s.Acquire(ctx, "127.0.0.1:1", 0) == nil {
			t.Fatal("two requests have one slot")
		}

		s.Release()
		if s.free != 1 || len(s.turns) > 0 || len(s.waiting) > 0 {
			t.Errorf("%d free slots, turns %v, waiting %v", s.free, s.turns, s.waiting)
		}
	})
}
