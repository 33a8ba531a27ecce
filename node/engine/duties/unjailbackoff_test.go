package duties

import (
	"slices"
	"testing"
	"time"
)

func TestUnjailBackoff(t *testing.T) {
	const term, window = time.Minute, 100

	var b unjailBackoff
	var height uint64
	now := time.Unix(1, 0)

	// serve returns the delay after a term that follows some blocks in freedom.
	serve := func(freeBlocks uint64) time.Duration {
		b.observeFree(height, window)
		height += freeBlocks
		b.observeFree(height, window)

		b.observeJailed(height, false, now)
		now = now.Add(term)
		delay := b.observeJailed(height, true, now)

		if again := b.observeJailed(height, true, now); again != 0 || b.returnAt != now.Add(delay) {
			t.Errorf("the delay of %v is reported again as %v, and ends at %v", delay, again, b.returnAt)
		}
		return delay
	}

	var minutes []float64
	for range 9 {
		minutes = append(minutes, serve(window).Minutes())
	}
	if want := []float64{0, 1, 3, 7, 15, 31, 60, 60, 60}; !slices.Equal(minutes, want) {
		t.Errorf("the delays are %v minutes, want %v", minutes, want)
	}

	if delay := serve(probationWindows*window + 1); delay != 0 {
		t.Errorf("after the probation, the delay is %v", delay)
	}
}
