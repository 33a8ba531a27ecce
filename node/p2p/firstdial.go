package p2p

import (
	"context"
	"sync"
	"time"
)

const (
	// queueDelay lets the dials to larger keys take the dial slots first. A node does not know yet whether handshakes are slow.
	queueDelay = time.Millisecond
	// slowHandshake is the duration from which a handshake shows an overloaded host. Otherwise it takes milliseconds.
	slowHandshake = 200 * time.Millisecond
	// holdFactor is how many such handshakes a hold lasts. The next one of another peer usually ends within that time.
	holdFactor = 4
	// holdPeriodFactor is for how many handshake timeouts after the start of a node its dials can be held.
	holdPeriodFactor = 6
)

// firstDialHold delays the first dials of a node to peers with smaller keys, while such peers are busy connecting to it.
//
// If a hundred validators start on one host, each handshake takes about a second. Both ends of a link often dial within
// that time, and one of the two handshakes is wasted. A fixed delay for the larger key would slow down each restart: the
// peers of that node have backed off, or lack its new address. So only slow handshakes that peers begin cause a delay.
// For example, one of 500 ms holds the dials for the next two seconds.
//
// It is safe for concurrent use.
type firstDialHold struct {
	maxHold time.Duration // after one handshake
	end     time.Time     // of all holds, so that a faulty peer cannot prolong them

	mu    sync.Mutex
	until time.Time
}

func newFirstDialHold(handshakeTimeout time.Duration) *firstDialHold {
	return &firstDialHold{maxHold: handshakeTimeout / 2, end: time.Now().Add(holdPeriodFactor * handshakeTimeout)}
}

// observe takes the duration of a handshake that a peer with a smaller key began, and that has just succeeded.
func (h *firstDialHold) observe(took time.Duration) {
	if took < slowHandshake {
		return
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	if until := time.Now().Add(min(holdFactor*took, h.maxHold)); until.After(h.until) {
		h.until = until
	}
}

// remaining is positive while dials are held.
func (h *firstDialHold) remaining() time.Duration {
	h.mu.Lock()
	defer h.mu.Unlock()

	return min(time.Until(h.until), time.Until(h.end))
}

// acquireSlot waits for a dial slot at a moment without a hold, or until ctx ends.
func (h *firstDialHold) acquireSlot(ctx context.Context, slots dialSlots) (*dialSlot, error) {
	for {
		slot, err := slots.acquire(ctx)
		wait := h.remaining()
		if err != nil || wait <= 0 {
			return slot, err
		}

		slot.release()
		if !sleep(ctx, wait) {
			return nil, ctx.Err()
		}
	}
}
