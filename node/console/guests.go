package console

import (
	"cmp"
	"context"
	"math"
	"time"

	"golang.org/x/time/rate"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/internal/quota"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

// Guests manages the guests of the line console and the web page, which share the network's guest
// limit.
type Guests struct {
	backend Backend
	places  *quota.Quota // unlimited; selects the guest to evict when the network is full
	leases  *leaseTable

	arrivals chan struct{} // see signalArrival
}

// NewGuests returns the guests of one node. replaceAfter is as in Options.
func NewGuests(backend Backend, replaceAfter time.Duration) *Guests {
	return &Guests{
		backend: backend,
		places:  quota.New(math.MaxInt64, cmp.Or(replaceAfter, defaultReplaceAfter)),
		leases:  &leaseTable{limiter: newLimiter(), byToken: map[string]*lease{}, byKey: map[string]*lease{}},

		arrivals: make(chan struct{}, 1),
	}
}

// Params returns the parameters of the network.
func (g *Guests) Params() genesis.Params { return g.backend.Params() }

// New returns a guest that is not in the draw yet. address is the client's host:port. replace is
// called when the guest is evicted in favor of another: it must end the session soon, without
// blocking.
func (g *Guests) New(address string, replace func()) *Guest {
	return &Guest{guests: g, key: types.GenerateKey(), address: address, replace: replace, limiter: newLimiter()}
}

func newLimiter() *rate.Limiter { return rate.NewLimiter(maxReadingsPerSecond, 2*maxReadingsPerSecond) }

// Guest is one guest session. It is not safe for concurrent use.
type Guest struct {
	guests  *Guests
	key     types.PrivateKey
	address string
	replace func()
	limiter *rate.Limiter
	entered bool         // Backend.Enter was called
	place   *quota.Share // nil until the guest is in the draw
}

// Key returns the session's public key, which identifies the guest in blocks and draws.
func (p *Guest) Key() types.PublicKey { return p.key.Public() }

// Entered reports whether Enter was called.
func (p *Guest) Entered() bool { return p.entered }

// Enter submits a reading. The first call adds the guest to the draw; if the network is full, it
// evicts an idle guest of this node and waits until that one has left.
func (p *Guest) Enter(ctx context.Context, balance, bpm uint64) error {
	if err := p.limiter.Wait(ctx); err != nil {
		return err
	}
	first, places := !p.entered, p.guests.places
	p.entered = true
	p.Use()
	err := p.guests.backend.Enter(ctx, p.key, balance, bpm)
	if !first {
		return err
	}
	if isGuestLimit(err) && places.Evict(p.address) {
		err = p.retryEnter(ctx, balance, bpm)
	}
	if err == nil {
		p.place = places.Take(p.address, 1, p.replace)
		p.guests.signalArrival()
	}
	return err
}

func isGuestLimit(err error) bool { return errdefs.KindOf(err) == errdefs.ResourceExhausted }

func (p *Guest) retryEnter(ctx context.Context, balance, bpm uint64) error {
	ctx, cancel := context.WithTimeout(ctx, guestSlotTimeout)
	defer cancel()
	backend := p.guests.backend
	for {
		next := backend.Head() + 1
		err := backend.Enter(ctx, p.key, balance, bpm)
		if !isGuestLimit(err) || backend.WaitBlock(ctx, next) != nil {
			return err
		}
	}
}

// Use marks the guest as active, so that idle ones are evicted first.
func (p *Guest) Use() { p.place.Use() }

// Leave removes the guest from the draw. No other method may be called after it.
func (p *Guest) Leave() {
	p.place.Release()
	if p.entered {
		p.guests.backend.Leave(p.Key())
	}
}
