// Package quota divides a limited resource, such as connections or buffered
// bytes, among the clients of a server. When the limit is reached, idle shares are revoked
// in favor of new ones. A Semaphore divides slots for work instead, and lets requests wait for them.
package quota

import (
	"context"
	"math"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"
)

// Quota is a limited resource. It is safe for concurrent use.
type Quota struct {
	idleTimeout time.Duration

	mu     sync.Mutex
	free   int64
	shares map[*Share]struct{}
}

// New returns a quota of total units. A share counts as idle, and may be
// revoked for another client, once it has not been used for the duration idle.
func New(total int64, idle time.Duration) *Quota {
	return &Quota{idleTimeout: idle, free: total, shares: map[*Share]struct{}{}}
}

// Share is the part of a quota that one client uses. The methods of a nil share have no effect.
type Share struct {
	quota    *Quota
	size     int64
	origin   netip.Prefix
	lastUsed atomic.Int64 // in Unix nanoseconds
	revoke   func()
}

// Use marks the share as used at this moment.
func (s *Share) Use() {
	if s != nil {
		s.lastUsed.Store(time.Now().UnixNano())
	}
}

// Pin protects the share from being revoked. Use it when the client no longer determines how long
// the share is needed.
func (s *Share) Pin() { s.lastUsed.Store(pinned) }

const pinned = math.MaxInt64

// Release returns the share. Further calls have no effect, and neither has the
// first call after the share was revoked.
func (s *Share) Release() {
	if s == nil {
		return
	}
	s.quota.mu.Lock()
	defer s.quota.mu.Unlock()
	s.quota.remove(s)
}

// Take returns a share for the client at address (host:port) without waiting. If
// too little is free, it revokes shares: first those of the origin that holds the
// most, and of these the one unused for longest. Shares in use are revoked only if
// their origin holds more than the client's would. Otherwise Take returns nil.
//
// revoke must make the holder stop using the share. It must neither block nor use
// the quota.
func (q *Quota) Take(address string, size int64, revoke func()) *Share {
	return q.take(newShare(q, address, size, revoke), true)
}

// Wait is like Take, but prefers waiting to revoking shares in use, which it does
// only when ctx ends. It returns nil if there is no room then.
func (q *Quota) Wait(ctx context.Context, address string, size int64, revoke func()) *Share {
	s := newShare(q, address, size, revoke)
	for q.take(s, false) == nil {
		select {
		case <-time.After(retryInterval): // a share may have become idle, or was released
		case <-ctx.Done():
			return q.take(s, true)
		}
	}
	return s
}

// retryInterval is how often Wait tries to take a share. It is short compared with the transfer of a
// large request or response, for which clients wait.
const retryInterval = 10 * time.Millisecond

// Evict revokes the share that gives way to a further client at address, although
// there may be room, and reports whether there is one.
func (q *Quota) Evict(address string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	victim := q.victim(newShare(q, address, 1, nil), true)
	if victim == nil {
		return false
	}
	q.remove(victim)
	victim.revoke()
	return true
}

// Largest returns the origin that holds the most units, their number, and the units of all origins.
func (q *Quota) Largest() (origin netip.Prefix, held, total int64) {
	q.mu.Lock()
	defer q.mu.Unlock()

	byOrigin := map[netip.Prefix]int64{}
	for s := range q.shares {
		total += s.size
		byOrigin[s.origin] += s.size
		if byOrigin[s.origin] > held {
			origin, held = s.origin, byOrigin[s.origin]
		}
	}

	return origin, held, total
}

func newShare(q *Quota, address string, size int64, revoke func()) *Share {
	return &Share{quota: q, size: size, origin: originOf(address), revoke: revoke}
}

// take enters s if there is room, or if revoking others makes room. mayRevokeInUse allows
// revoking shares that are not idle.
func (q *Quota) take(s *Share, mayRevokeInUse bool) *Share {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.free < s.size {
		victim := q.victim(s, mayRevokeInUse)
		if victim == nil {
			return nil
		}
		q.remove(victim)
		victim.revoke()
	}
	s.Use()
	q.free -= s.size
	q.shares[s] = struct{}{}
	return s
}

// victim returns the share that gives way to the new share s, or nil. mayRevokeInUse allows shares that are not idle.
//
// A client must not gain by asking more often than others. So victim compares what each origin holds, and counts s as
// granted. A pinned share never gives way. For another share, the origin decides:
//
//   - It holds less than the origin of s: the share stays, even if it is idle.
//   - It holds as much, or is the same origin: the share gives way only if it is idle.
//   - It holds more: the share gives way if it is idle, or if mayRevokeInUse is set.
//
// For example, A holds 3 connections, B holds 1, and all are in use. A further one of B displaces one of A, because 3
// is more than 2. The next one of B is refused, because 2 is less than 3.
//
// Among the candidates, victim chooses the origin that holds the most, and then the share unused for longest.
func (q *Quota) victim(s *Share, mayRevokeInUse bool) *Share {
	held := map[netip.Prefix]int64{s.origin: s.size}
	for other := range q.shares {
		held[other.origin] += other.size
	}
	idleCutoff := time.Now().Add(-q.idleTimeout).UnixNano()

	var victim *Share
	for other := range q.shares {
		lastUsed := other.lastUsed.Load()
		if lastUsed == pinned {
			continue
		}

		isIdle := lastUsed <= idleCutoff
		holdsAtLeastAsMuch := held[other.origin] >= held[s.origin]
		holdsMore := held[other.origin] > held[s.origin]
		givesWay := (isIdle && holdsAtLeastAsMuch) || (mayRevokeInUse && holdsMore)
		if !givesWay {
			continue
		}

		if victim == nil {
			victim = other
			continue
		}
		isOfLargerOrigin := held[other.origin] > held[victim.origin]
		winsTie := held[other.origin] == held[victim.origin] && lastUsed < victim.lastUsed.Load()
		if isOfLargerOrigin || winsTie {
			victim = other
		}
	}
	return victim
}

func (q *Quota) remove(s *Share) {
	if _, ok := q.shares[s]; !ok {
		return
	}
	delete(q.shares, s)
	q.free += s.size
}

// ConnState returns a hook for http.Server that limits the server's open
// connections to the quota. A revoked connection is closed, and so is a new one
// for which there is no room. A hijacked connection no longer counts.
func (q *Quota) ConnState() func(net.Conn, http.ConnState) {
	var shares sync.Map // of *Share by net.Conn
	return func(c net.Conn, state http.ConnState) {
		value, _ := shares.Load(c)
		share, _ := value.(*Share)
		switch state {
		case http.StateNew:
			if share = q.Take(c.RemoteAddr().String(), 1, func() { _ = c.Close() }); share == nil {
				_ = c.Close()
				return
			}
			shares.Store(c, share)
		case http.StateHijacked, http.StateClosed:
			shares.Delete(c)
			share.Release()
		default:
			share.Use()
		}
	}
}
