package console

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// leaseTTL is how long a guest stays in the draw without a renewal. A phone that locks its screen closes
	// its connections, and must still count in an experiment of five minutes.
	leaseTTL = 5 * time.Minute
	// leasesPerPlace limits the leases, because the chain limits guests only when their entries are in a block.
	// It is above one so that new guests can wait for evicted ones to leave.
	leasesPerPlace = 2
)

var errLeaseEnded = errdefs.NotFound.Errorf("the lease has ended, or is of another node: join without a token")

// lease is a guest that does not depend on a connection.
type lease struct {
	mu     sync.Mutex
	guest  *Guest // nil after the end
	state  message.Guest
	expiry *time.Timer
}

// leaseTable has the leases of a node.
type leaseTable struct {
	limiter *rate.Limiter // of new leases: each writes a key to disk, and needs no connection of its own

	mu      sync.Mutex
	byToken map[string]*lease
}

// Lease adds a guest that stays in the draw until Release, or for five minutes after the last Renew. The node
// repeats its reading after each win. If the client did that, slow connections would win less than their share.
func (g *Guests) Lease(ctx context.Context, address string, balance, bpm uint64) (message.Guest, error) {
	if err := g.leases.limiter.Wait(ctx); err != nil {
		return message.Guest{}, err
	}

	token := rand.Text()
	release := func() { _, _ = g.Release(token) } // the lease may have ended already

	l := &lease{guest: g.New(address, func() { go release() })}
	l.mu.Lock()
	defer l.mu.Unlock()

	l.state = message.Guest{Session: l.guest.Key(), Balance: balance, BPM: bpm, Token: token}
	l.expiry = time.AfterFunc(leaseTTL, release)

	err := g.addLease(l)
	if err == nil {
		err = l.guest.Enter(ctx, balance, bpm)
	}
	if err != nil {
		g.endLease(l)
		return message.Guest{}, err
	}

	g.backend.RepeatReading(l.state.Session)

	return l.state, nil
}

// Renew extends a lease and sets its reading. The error has the kind NotFound if the lease has ended. If guests of
// other nodes took the last places before this one, the kind is ResourceExhausted, and the lease ends.
func (g *Guests) Renew(ctx context.Context, token string, balance, bpm uint64) (message.Guest, error) {
	return g.withLease(token, func(l *lease) error {
		if balance != l.state.Balance {
			return message.Errorf(message.StatusBadRequest,
				"The balance is %d and cannot change: leave first", l.state.Balance)
		}

		l.expiry.Reset(leaseTTL)
		err := l.guest.Enter(ctx, balance, bpm)
		if isGuestLimit(err) {
			g.endLease(l)
		}
		if err != nil {
			return err
		}
		l.state.BPM = bpm

		return nil
	})
}

// Release ends a lease, and its guest leaves the draw. The error has the kind NotFound if it has ended before.
func (g *Guests) Release(token string) (message.Guest, error) {
	return g.withLease(token, func(l *lease) error {
		g.endLease(l)
		return nil
	})
}

// withLease calls change with the locked lease of a token, and returns its state afterwards.
func (g *Guests) withLease(token string, change func(*lease) error) (message.Guest, error) {
	g.leases.mu.Lock()
	l := g.leases.byToken[token]
	g.leases.mu.Unlock()
	if l == nil {
		return message.Guest{}, errLeaseEnded
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	if l.guest == nil {
		return message.Guest{}, errLeaseEnded
	}

	err := change(l)

	return l.state, err
}

func (g *Guests) addLease(l *lease) error {
	g.leases.mu.Lock()
	defer g.leases.mu.Unlock()

	if places := int(g.Params().MaxGuests); len(g.leases.byToken) >= leasesPerPlace*places {
		return errdefs.ResourceExhausted.Errorf("all %d places for guests are in use", places)
	}
	g.leases.byToken[l.state.Token] = l

	return nil
}

// endLease ends a locked lease.
func (g *Guests) endLease(l *lease) {
	g.leases.mu.Lock()
	delete(g.leases.byToken, l.state.Token)
	g.leases.mu.Unlock()

	l.expiry.Stop()
	l.guest.Leave()
	l.guest = nil
}
