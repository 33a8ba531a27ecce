package backfill

import (
	"sync"
	"time"

	"github.com/posnet/posnet/node/internal/blockwire"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/types"
)

const (
	// requestTimeout is how long a peer has to respond before the next one is asked. A later response is used all the same.
	requestTimeout = 5 * time.Second
	// maxFailures is the number of failures in a row from which the offer of a peer no longer counts as progress.
	maxFailures = 3
)

// request asks a peer for the blocks from a height on.
type request struct {
	peer   types.PublicKey
	from   uint64
	sentAt time.Time
}

// response has the blocks that a peer has sent, which are not verified yet.
type response struct {
	request
	blocks []blockwire.Block
}

// backoff describes a peer whose last requests have failed.
type backoff struct {
	failures int
	retryAt  time.Time
}

// sources tracks the requests to peers. It holds one response at most. It is safe for concurrent use.
type sources struct {
	mu       sync.Mutex
	open     map[types.PublicKey]request // without a response, even if they have timed out
	awaited  *request                    // the newest one, until its response or its timeout
	received *response
	backoffs map[types.PublicKey]backoff
	turn     int // peers take turns, so that a slow one cannot keep the node to itself
}

func newSources() *sources {
	return &sources{open: map[types.PublicKey]request{}, backoffs: map[types.PublicKey]backoff{}}
}

// choose returns the next peer that offers blocks of a gap, and may be asked.
func (s *sources) choose(g gap, connected []peers.Peer, now time.Time) (peers.Peer, bool) {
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
func (s *sources) offer(g gap, connected []peers.Peer) (blocks uint64, isCredible bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, p := range connected {
		if offered := g.offeredBy(p); offered > 0 {
			blocks = max(blocks, offered)
			isCredible = isCredible || s.backoffs[p.Key].failures < maxFailures
		}
	}
	return blocks, isCredible
}

func (s *sources) expect(r request) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.open[r.peer] = r
	s.awaited = &r
}

// claim reports whether a message is the response to an open request, and keeps it if there is room.
//
// Responses do not name their request, and block sync can have one open with the same peer. The first height tells them
// apart. An empty response counts as that of backfill. If it was not, block sync gets the old blocks, and finds them as
// useless as an empty response.
func (s *sources) claim(peer types.PublicKey, payload []byte) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	r, isOpen := s.open[peer]
	if !isOpen {
		return false
	}
	blocks, err := blockwire.DecodeResponse(payload)
	if err != nil || (len(blocks) > 0 && !blocks[0].HasHeight(r.from)) {
		return false
	}

	s.closeRequest(peer)
	if s.received == nil {
		s.received = &response{request: r, blocks: blocks}
	}
	return true
}

func (s *sources) cancel(peer types.PublicKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closeRequest(peer)
}

// closeRequest is for callers that hold the lock.
func (s *sources) closeRequest(peer types.PublicKey) {
	delete(s.open, peer)
	if s.awaited != nil && s.awaited.peer == peer {
		s.awaited = nil
	}
}

// current returns the response to work on and the request to wait for. Each can be nil.
func (s *sources) current() (*response, *request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.received, s.awaited
}

// release makes room for the next response.
func (s *sources) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.received = nil
}

func (s *sources) recordFailure(peer types.PublicKey, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()

	earlier := s.backoffs[peer].failures
	s.backoffs[peer] = backoff{failures: earlier + 1, retryAt: now.Add(retryDelay(earlier))}
	if s.awaited != nil && s.awaited.peer == peer {
		s.awaited = nil
	}
}

func (s *sources) recordDelivery(peer types.PublicKey) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.backoffs, peer)
}
