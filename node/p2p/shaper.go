package p2p

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/p2p/uplink"
	rpcmessage "github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// lookahead is how long before its time a message may leave the shaper. A timer of an idle process is late by up to a
// millisecond, and a vote takes 2 µs at 1 Gbit, so such a message must not wait for one. The error does not add up,
// because the Uplink keeps the exact times. This is also the shortest time between two wakeups.
const lookahead = 500 * time.Microsecond

// shaper holds each message until its last byte would have left a node with a bandwidth. The message then enters the queue
// of its link, where its distance begins. Heartbeats and handshakes bypass the shaper.
type shaper struct {
	origin    time.Time   // of the times of the uplink
	isLimited atomic.Bool // lets a node without a limit skip mu; false only while the shaper holds no message

	mu     sync.Mutex
	uplink *uplink.Uplink[shapedMessage] // nil without a limit
	timer  *time.Timer                   // for the end of the next packet; nil before the first one

	progressAt time.Duration // when reportProgress has last looked
}

type shapedMessage struct {
	link *link
	message
}

// SetBandwidth limits what the mesh sends on all its links together. Messages that wait keep their order.
func (m *Mesh) SetBandwidth(bitsPerSecond uint64) {
	s := &m.shaper
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.uplink == nil {
		s.uplink = uplink.New(s.now(), bitsPerSecond, s.forward)
	}
	s.uplink.SetBandwidth(s.now(), bitsPerSecond)
	s.isLimited.Store(true)
}

// RemoveBandwidth ends the limit, if there is one. Messages that wait leave at once.
func (m *Mesh) RemoveBandwidth() {
	s := &m.shaper
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.uplink != nil {
		s.uplink.Close(s.now())
	}
	s.uplink = nil
	s.isLimited.Store(false) // last, so that no message overtakes those that have waited
}

// Uplink returns the counters of the limit, or nil without one.
func (m *Mesh) Uplink() *rpcmessage.Uplink {
	s := &m.shaper
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.uplink == nil {
		return nil
	}
	return s.uplink.Status(s.now(), types.TimeOf(s.origin))
}

func (s *shaper) now() time.Duration { return time.Since(s.origin) }

// put queues a message for a link, and reports false if too much waits for that link.
func (s *shaper) put(l *link, m message) bool {
	if !s.isLimited.Load() {
		return l.queue.put(m, time.Now())
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.uplink == nil {
		return l.queue.put(m, time.Now())
	}
	if messages, bytes := l.flow.Backlog(); l.kind.IsFull(messages, bytes, len(m.payload)) {
		return false
	}

	s.uplink.Send(s.now(), &l.flow, shapedMessage{l, m}, len(m.payload))
	s.advance()
	return true
}

// forward passes a message to its link, whose distance counts from the exact time, however late the timer was.
func (s *shaper) forward(m shapedMessage, at time.Duration) {
	m.isDelayed = true // a higher limit releases a whole backlog at once, which does not show that the peer reads too slowly

	if !m.link.queue.put(m.message, s.origin.Add(at)) {
		m.link.overflow()
	}
}

// advance forwards the messages that are due, and sets the timer. The caller holds s.mu.
func (s *shaper) advance() {
	now := s.now()
	next, isBusy := s.uplink.Advance(now + lookahead)

	switch {
	case !isBusy:
	case s.timer == nil:
		s.timer = time.AfterFunc(next-now, s.onTimer)
	default:
		s.timer.Reset(next - now)
	}
}

func (s *shaper) onTimer() {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.uplink != nil {
		s.advance()
		s.reportProgress()
	}
}

// reportProgress lets peers see the messages that have partly left. The caller holds s.mu.
func (s *shaper) reportProgress() {
	if s.now()-s.progressAt < progressInterval {
		return
	}
	s.progressAt = s.now()

	for flow := range s.uplink.BusyFlows() {
		if m, bytes, ok := flow.Leaving(); ok {
			m.link.progress.Store(uint32(bytes))
			m.link.queue.signal()
		}
	}
}

// backlog returns the bytes that wait here for a link.
func (s *shaper) backlog(l *link) int64 {
	if !s.isLimited.Load() {
		return 0
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	if s.uplink != nil {
		s.advance() // a late timer is no slow line
	}
	return int64(l.flow.PayloadBytes())
}

// drop discards the messages that wait for a link, so that they no longer occupy the line.
func (s *shaper) drop(l *link) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.uplink != nil {
		s.uplink.Drop(s.now(), &l.flow)
	}
}
