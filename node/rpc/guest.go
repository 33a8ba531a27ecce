package rpc

import (
	"errors"
	"fmt"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/node/console"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
)

// guestSession is a guest that takes part in the draw while its websocket is open, as on the line
// console.
type guestSession struct {
	*console.Guest
	balance uint64
	idle    *time.Timer // closes the connection of a guest that enters no readings
}

// The size of an idempotency key. The minimum keeps clients from choosing "1", with which they would get each other's
// guests. It admits a UUID, and 16 random bytes in hex.
const (
	minIdempotencyKeyBytes = 32
	maxIdempotencyKeyBytes = 64
)

var errNoGuests = message.Errorf(message.StatusForbidden,
	"Guests are disabled on this network: set spec.console.enabled and spec.console.guests in a new chain")

// runJoin adds the client to the draw as a guest, or updates its reading.
func runJoin(q *query) (any, error) {
	guests := q.server.options.Guests
	if guests == nil || !guests.Params().Guests {
		return nil, errNoGuests
	}

	balance := uint64(q.integerIn("balance", 0, 1, int64(guests.Params().MaxGuestBalance)))
	bpm := uint64(q.integer("bpm"))
	wantsLease := q.boolean("lease", false)
	token := leaseToken(q)
	key, hasKey := idempotencyKey(q)
	isNewLease := wantsLease && token == ""

	switch {
	case q.err != nil:
		return nil, q.err
	case hasKey && !isNewLease:
		return nil, badRequest(`"idempotencyKey" is for a new lease: pass it with "lease": true, and without "token"`)
	case hasKey:
		return joinResponse(guests.LeaseOnce(q.ctx, key, q.address, balance, bpm))
	case token != "":
		return guests.Renew(q.ctx, token, balance, bpm)
	case wantsLease:
		return joinResponse(guests.Lease(q.ctx, q.address, balance, bpm))
	}

	return q.conn.joinDraw(balance, bpm)
}

// runLeave ends the lease of a guest.
func runLeave(q *query) (any, error) {
	guests := q.server.options.Guests
	if guests == nil || !guests.Params().Guests {
		return nil, errNoGuests
	}

	token := leaseToken(q)
	if q.err != nil {
		return nil, q.err
	}

	return guests.Release(token)
}

func leaseToken(q *query) (token string) {
	q.text("token", func(text []byte) error {
		token = string(text)
		if token == "" {
			return errors.New("it is empty")
		}

		return nil
	})

	return token
}

func idempotencyKey(q *query) (key string, ok bool) {
	q.text("idempotencyKey", func(text []byte) error {
		if len(text) < minIdempotencyKeyBytes || len(text) > maxIdempotencyKeyBytes {
			return fmt.Errorf("it has %d bytes: use a random text of %d to %d bytes, such as a UUID",
				len(text), minIdempotencyKeyBytes, maxIdempotencyKeyBytes)
		}
		key, ok = string(text), true

		return nil
	})

	return key, ok
}

// joinDraw enters a reading of the guest that belongs to this connection.
func (c *conn) joinDraw(balance, bpm uint64) (any, error) {
	guests := c.server.options.Guests
	timeout := c.server.options.GuestIdleTimeout

	if c.guest != nil && c.guest.balance != balance {
		return nil, badRequest("The balance of this session is %d and cannot change: open another connection for another balance", c.guest.balance)
	}
	first := c.guest == nil
	if first {
		end := func(reason string) { c.closeWithReason(websocket.CloseTryAgainLater, reason) }
		c.guest = &guestSession{
			Guest:   guests.New(c.address, func() { end("All places are in use, and another guest needs one: join again later.") }),
			balance: balance,
			idle:    time.AfterFunc(timeout, func() { end(fmt.Sprintf("Nothing was entered for %v.", timeout)) }),
		}
	}
	c.guest.idle.Reset(timeout)
	out := message.Guest{Session: c.guest.Key(), Balance: balance, BPM: bpm}
	err := c.guest.Enter(c.ctx, balance, bpm)
	if err != nil && first {
		c.leaveDraw()
	}

	return joinResponse(out, err)
}

func joinResponse(out message.Guest, err error) (any, error) {
	switch {
	case err == nil:
		return out, nil
	case errdefs.KindOf(err) == errdefs.ResourceExhausted:
		return nil, message.Errorf(message.StatusTooManyRequests, "You cannot take part: %v", err)
	case errdefs.KindOf(err) == errdefs.PermissionDenied:
		return nil, message.Errorf(message.StatusForbidden, "You cannot take part: %v", err)
	}
	return nil, message.Errorf(message.StatusServiceUnavailable, "The reading was rejected: %v", err)
}

func (c *conn) leaveDraw() {
	if c.guest != nil {
		c.guest.idle.Stop()
		c.guest.Leave()
		c.guest = nil
	}
}
