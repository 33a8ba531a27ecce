package backfill

import (
	"sync"
	"time"

	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

const (
	// requestTimeout is how long a peer has to respond before the next one is asked. A later response is used all the same.
	requestTimeout = 5 * time.Second
	// maxFailures is the number of failures in a row from which the offer of a peer no longer counts as progress.
	maxFailures = 3
)

// request asks a peer for the data of the heights from one to another.
type request struct {
	peer     types.PublicKey
	from, to uint64
	sentAt   time.Time
}

// response has what a peer has sent, which is not verified yet.
type response[T any] struct {
	request
	content T
}

// backoff describes a peer whose last requests have failed.
type backoff struct {
	failures  int
	retryAt   time.Time
	isLacking bool // it has responded that it does not have the data
}

// isCredible reports whether the peer can be expected to deliver.
func (b backoff) isCredible() bool { return b.failures < maxFailures && !b.isLacking }

// sources tracks the requests to peers. It holds one response at most. It is safe for concurrent use.
type sources[T any] struct {
	mu       sync.Mutex
	open     map[types.PublicKey]request // without a response, even if they have timed out
	awaited  *request                    // the newest one, until its response or its timeout
	received *response[T]
	backoffs map[types.PublicKey]backoff
	turn     int // peers take turns, so that a slow one cannot keep the node to itself
}

func newSources[T any]() *sources[T] {
	return &sources[T]{open: map[types.PublicKey]request{}, backoffs: map[types.PublicKey]backoff{}}
}

// choose returns the next peer that offers blocks of a gap, and may be asked.
func (s *sources[T]) choose(g gap, connected []peers.Peer, now time.Time) (peers.Peer, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for range connected {
		s.turn = (s.turn + 1) % len(connected)
		if p := connected[s.turn]; g.offeredBy(p) > 0 && !now.Before(s.backoffs[p.Key].retryAt) {
			return p, true
		}
	}
	return peers.Peer{}, false
}

// offer returns the most blocks of a gap that one peer offers, and whether a peer with an offer can be expected to deliver.
func (s *sources[T]) offer(g gap, connected []peers.Peer) (blocks uint64, isCredible bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, p := range connected {
		if offered := g.offeredBy(p); offered > 0 {
			blocks = max(blocks, offered)
			isCredible = isCredible || s.backoffs[p.Key].isCredible()
		}
	}
	return blocks, isCredible
}

func (s *sources[T]) expect(r request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.open[r.peer] = r
	s.awaited = &r
}

// claim reports whether a message is the response to an open request, and keeps it if there is room. match returns the
// content of the message, if it is for that request.
func (s *sources[T]) claim(peer types.PublicKey, match func(request) (content T, isMatch bool)) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	r, isOpen := s.open[peer]
	if !isOpen {
		return false
	}
	content, isMatch := match(r)
	if !isMatch {
		return false
	}

	s.closeRequest(peer)
	if s.received == nil {
		s.received = &response[T]{request: r, content: content}
	}
	return true
}

// cancel is for a peer that is not connected. It may return with another release, and then have what it lacked.
func (s *sources[T]) cancel(peer types.PublicKey) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.closeRequest(peer)
	if s.backoffs[peer].isLacking {
		delete(s.backoffs, peer)
	}
}

// closeRequest is for callers that hold the lock.
func (s *sources[T]) closeRequest(peer types.PublicKey) {
	delete(s.open, peer)
	if s.awaited != nil && s.awaited.peer == peer {
		s.awaited = nil
	}
}

// current returns the response to work on and the request to wait for. Each can be nil.
func (s *sources[T]) current() (*response[T], *request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.received, s.awaited
}

// expectsResponse reports whether there is a response, or a request to a peer that has not failed.
func (s *sources[T]) expectsResponse() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.received != nil || (s.awaited != nil && s.backoffs[s.awaited.peer].failures == 0)
}

// release makes room for the next response.
func (s *sources[T]) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.received = nil
}

func (s *sources[T]) recordFailure(peer types.PublicKey, now time.Time) { s.backOff(peer, now, false) }

func (s *sources[T]) recordLack(peer types.PublicKey, now time.Time) { s.backOff(peer, now, true) }

func (s *sources[T]) backOff(peer types.PublicKey, now time.Time, isLacking bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	earlier := s.backoffs[peer].failures
	s.backoffs[peer] = backoff{failures: earlier + 1, retryAt: now.Add(retryDelay(earlier)), isLacking: isLacking}
	if s.awaited != nil && s.awaited.peer == peer {
		s.awaited = nil
	}
}

func (s *sources[T]) recordDelivery(peer types.PublicKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.backoffs, peer)
}
