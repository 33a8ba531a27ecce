package quota

import (
	"cmp"
	"context"
	"net/netip"
	"slices"
	"sync"
)

// Waiting requests are ordered so that the backlog of one client does not delay the others.

// Semaphore limits the number of requests in progress. Origins take turns, and within an origin the
// cheapest request is first: all clients behind a proxy have one origin. The caller limits the number of
// waiting requests. It is safe for concurrent use.
type Semaphore struct {
	mu      sync.Mutex
	free    int
	turns   []netip.Prefix             // the origins with waiting requests, the next one first
	waiting map[netip.Prefix][]*waiter // in the order of arrival
}

type waiter struct {
	cost    int
	granted chan struct{}
}

// NewSemaphore returns a semaphore with a number of slots.
func NewSemaphore(slots int) *Semaphore {
	return &Semaphore{free: slots, waiting: map[netip.Prefix][]*waiter{}}
}

// Acquire waits for a slot for the client at address (host:port). cost only determines the order. The
// error is that of ctx.
func (s *Semaphore) Acquire(ctx context.Context, address string, cost int) error {
	s.mu.Lock()
	if s.free > 0 {
		s.free--
		s.mu.Unlock()
		return nil
	}

	origin := originOf(address)
	w := &waiter{cost: cost, granted: make(chan struct{})}
	if len(s.waiting[origin]) == 0 {
		s.turns = append(s.turns, origin)
	}
	s.waiting[origin] = append(s.waiting[origin], w)
	s.mu.Unlock()

	select {
	case <-w.granted:
		return nil
	case <-ctx.Done():
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if !slices.Contains(s.waiting[origin], w) {
		return nil // the slot was granted at the same time
	}
	s.remove(origin, w)

	return ctx.Err()
}

// Release passes a slot to the next request.
func (s *Semaphore) Release() {
	s.mu.Lock()
	defer s.mu.Unlock()

	if len(s.turns) == 0 {
		s.free++
		return
	}

	origin := s.turns[0]
	s.turns = append(s.turns[1:], origin)

	w := slices.MinFunc(s.waiting[origin], func(a, b *waiter) int { return cmp.Compare(a.cost, b.cost) })
	s.remove(origin, w)
	close(w.granted)
}

func (s *Semaphore) remove(origin netip.Prefix, w *waiter) {
	s.waiting[origin] = slices.DeleteFunc(s.waiting[origin], func(other *waiter) bool { return other == w })
	if len(s.waiting[origin]) > 0 {
		return
	}

	delete(s.waiting, origin)
	s.turns = slices.DeleteFunc(s.turns, func(other netip.Prefix) bool { return other == origin })
}
