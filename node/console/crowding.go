package console

import (
	"context"
	"log/slog"
	"net/netip"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
)

const (
	// crowdingCheckInterval is how soon the log names an address after the draw has become full.
	crowdingCheckInterval = 2 * time.Second
	// crowdingWarningInterval repeats the warning, because the screen of posnet up shows one only briefly.
	crowdingWarningInterval = time.Minute
	// crowdingDivisor names only an address with a quarter of a node's guests. A student with two tabs is not why a
	// class of 100 lacks places.
	crowdingDivisor = 4
)

// LogCrowding names an address that holds many places while the draw is full. It returns when ctx ends.
//
// Only the host of a guest knows its address, and only the host can evict it. The host does not learn that another
// node has refused a guest. It cannot keep a place free either, because a whole class can be behind one address. So
// the teacher has to decide. Other clients must not learn the address, which is why it goes only to the log.
func (g *Guests) LogCrowding(ctx context.Context, logger *slog.Logger) {
	for ctx.Err() == nil {
		origin, held, hosted := g.places.Largest()

		switch {
		case held < 2: // a node without such guests needs no timer
			select {
			case <-g.arrivals:
			case <-ctx.Done():
			}
		case held*crowdingDivisor >= hosted && g.isDrawFull(ctx):
			logger.Warn("one address holds several places in the full draw: restart this validator to remove its guests",
				"address", describeOrigin(origin), "guests", held, "maxGuests", g.Params().MaxGuests)
			pause.For(ctx, crowdingWarningInterval)
		default:
			pause.For(ctx, crowdingCheckInterval)
		}
	}
}

// signalArrival wakes LogCrowding.
func (g *Guests) signalArrival() {
	select {
	case g.arrivals <- struct{}{}:
	default:
	}
}

// isDrawFull reports false if the backend cannot count the guests.
func (g *Guests) isDrawFull(ctx context.Context) bool {
	list, err := g.backend.Validators(ctx, 0)
	if err != nil {
		return false
	}

	guests := 0
	for _, v := range list.Validators {
		guests += v.Guests
	}

	return guests >= int(g.Params().MaxGuests)
}

// describeOrigin returns an address of IPv4, or a network of IPv6.
func describeOrigin(origin netip.Prefix) string {
	if origin.IsSingleIP() {
		return origin.Addr().String()
	}

	return origin.String()
}
