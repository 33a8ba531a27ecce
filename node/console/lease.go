package console

import (
	"context"
	"crypto/rand"
	"errors"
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

var (
	errLeaseEnded = errdefs.NotFound.Errorf("the lease has ended, or is of another node: join without a token")
	errKeyInUse   = errors.New("another lease has the idempotency key")
)

// lease is a guest that does not depend on a connection.
type lease struct {
	idempotencyKey string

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
	byKey   map[string]*lease // the same leases, by their idempotency keys
}

// Lease adds a guest that stays in the draw until Release, or for five minutes after the last Renew. The node
// repeats its reading after each win. If the client did that, slow connections would win less than their share.
func (g *Guests) Lease(ctx context.Context, address string, balance, bpm uint64) (message.Guest, error) {
	return g.newLease(ctx, rand.Text(), address, balance, bpm)
}

// LeaseOnce is like Lease, unless a lease with the key exists. It then extends that lease, and returns it with its own
// balance and reading. If the first call still waits for a place, a retry waits for its result.
//
// The key is as secret as the token, which it reveals. The node forgets it when the lease ends.
func (g *Guests) LeaseOnce(ctx context.Context, key, address string, balance, bpm uint64) (message.Guest, error) {
	extend := func(l *lease) error {
		l.expiry.Reset(leaseTTL)
		return nil
	}

	for {
		if guest, err := g.leases.update(g.leases.byKey, key, extend); err == nil {
			return guest, nil
		}

		// A concurrent call can take the key first.
		guest, err := g.newLease(ctx, key, address, balance, bpm)
		if !errors.Is(err, errKeyInUse) {
			return guest, err
		}
	}
}

func (g *Guests) newLease(ctx context.Context, key, address string, balance, bpm uint64) (message.Guest, error) {
	if err := g.leases.limiter.Wait(ctx); err != nil {
		return message.Guest{}, err
	}

	token := rand.Text()
	release := func() { _, _ = g.Release(token) } // the lease may have ended already

	l := &lease{idempotencyKey: key, guest: g.New(address, func() { go release() })}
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
	return g.leases.update(g.leases.byToken, token, func(l *lease) error {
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
	return g.leases.update(g.leases.byToken, token, func(l *lease) error {
		g.endLease(l)
		return nil
	})
}

// update finds a lease in one of the table's maps, calls change with its lock, and returns its state afterwards.
func (t *leaseTable) update(index map[string]*lease, secret string, change func(*lease) error) (message.Guest, error) {
	t.mu.Lock()
	l := index[secret]
	t.mu.Unlock()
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

	if g.leases.byKey[l.idempotencyKey] != nil {
		return errKeyInUse
	}
	if places := int(g.Params().MaxGuests); len(g.leases.byToken) >= leasesPerPlace*places {
		return errdefs.ResourceExhausted.Errorf("all %d places for guests are in use", places)
	}
	g.leases.byToken[l.state.Token] = l
	g.leases.byKey[l.idempotencyKey] = l

	return nil
}

// endLease ends a locked lease.
func (g *Guests) endLease(l *lease) {
	g.leases.mu.Lock()
	delete(g.leases.byToken, l.state.Token)
	if g.leases.byKey[l.idempotencyKey] == l { // a refused lease must leave the key to its owner
		delete(g.leases.byKey, l.idempotencyKey)
	}
	g.leases.mu.Unlock()

	l.expiry.Stop()
	l.guest.Leave()
	l.guest = nil
}
