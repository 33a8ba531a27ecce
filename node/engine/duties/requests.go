package duties

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// miningOverlap is how long after the duration of its order a validator still takes part in the mining of others.
// Their orders arrive and expire at other times. If it passed on its turn, that would change the winner.
const miningOverlap = 5 * time.Second

// Requests are the blocks that the authority has asked for: by an order to mine, or for a fault. The zero value has none.
//
// A request for the current height lasts until its block, even if the order ends. The validator may have announced a
// candidate, and the rounds of that height would never end without a proposal.
type Requests struct {
	order message.Mining
	start time.Time // of the order

	height  uint64 // the current one
	isDue   bool   // this validator starts it
	isMined bool
}

// StartHeight prepares the height above the head.
func (r *Requests) StartHeight(height uint64, now time.Time) {
	if height != r.height {
		*r = Requests{order: r.order, start: r.start, height: height}
	}
	r.applyOrder(now)
}

// RequestBlock asks for the block of the current height.
func (r *Requests) RequestBlock() { r.isDue = true }

// Mine replaces the order.
func (r *Requests) Mine(order message.Mining, now time.Time) {
	r.order = order
	r.start = now
	r.applyOrder(now)
}

// applyOrder adds the current height if the order covers it. A clock that was set back does not prolong the order.
func (r *Requests) applyOrder(now time.Time) {
	if age := now.Sub(r.start); r.height <= r.order.Height && age >= 0 {
		r.isDue = r.isDue || age < r.order.Duration
		r.isMined = r.isMined || age < r.order.Duration+miningOverlap
	}

	// The others wait for a stalled validator, so it must take its turn however old its order is.
	r.isMined = r.isMined || r.isLockstep()
}

// isLockstep reports whether an order to mine in lockstep covers the current height.
func (r *Requests) isLockstep() bool { return r.order.Lockstep && r.height <= r.order.Height }

// isAbsent reports whether the order names a validator as absent.
func (r *Requests) isAbsent(key types.PublicKey) bool { return slices.Contains(r.order.Absent, key) }

// IsMined reports whether an order to mine covers the current height.
func (r *Requests) IsMined() bool { return r.isMined }

// isInGrace replaces the usual grace period in a mined block. A downtime window then passes in less time than a
// restart takes, so every validator is in grace, except for those that the order names as absent.
func (r *Requests) isInGrace(key types.PublicKey, usually bool) bool {
	if r.isMined {
		return !r.isAbsent(key)
	}
	return usually
}

// AddTo returns the other reasons for blocks together with the requests.
func (r *Requests) AddTo(d Demand) Demand { return requestedDemand{Demand: d, requests: r} }

type requestedDemand struct {
	Demand
	requests *Requests
}

func (d requestedDemand) NeedsBlock() bool  { return d.requests.isDue || d.Demand.NeedsBlock() }
func (d requestedDemand) IsBlockDue() bool  { return d.requests.isDue || d.Demand.IsBlockDue() }
func (d requestedDemand) MustNotPass() bool { return d.requests.isMined || d.Demand.MustNotPass() }
