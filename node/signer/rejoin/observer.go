package rejoin

import (
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// observerConfig is the configuration of an observer. All fields are required but FirstStart, HasStarted, RequestVotes and Permit.
// Configured, FirstStart and HasStarted may change between calls of Check.
type observerConfig struct {
	Self           types.PublicKey
	Configured     []types.PublicKey // the configured peers
	FirstStart     bool              // the user states that this validator has never signed
	HasStarted     bool              // the chain has had a block, even if no peer has one
	ProposeTimeout time.Duration
	RoundTrip      func() time.Duration // the longest between two regions
	Peers          *peers.Tracker
	Clock          clock.Clock
	Logger         *slog.Logger
	Recheck        func() // called when it is time to call Check again
	RequestVotes   func() // asks all peers for their votes of the height above the head
	// Permit replaces the second condition of an observer and its timeout, except for a first start. It is
	// called once the validator has the blocks of its peers. If it returns true, the suspension ends.
	Permit func() bool
}

// observer suspends the voting of a validator without double-sign state. It has two conditions:
//
//   - The validator has the blocks of a witness from each quorum that it may have been part of.
//     Otherwise it could finalize a second chain. No timeout replaces this, only FirstStart.
//     With HasStarted, it needs at least one block.
//   - The chain is above the heights at which it may have voted. A chain that waits for this
//     validator never gets there. It then continues from the own votes that peers have returned.
//
// Only Suspended is safe for concurrent use.
type observer struct {
	observerConfig
	suspended atomic.Bool
	observed  observation
}

// newObserver returns an observer. It suspends voting if the double-sign state is missing or damaged.
func newObserver(c observerConfig, stateLost bool) *observer {
	o := &observer{observerConfig: c}
	o.suspended.Store(stateLost)
	return o
}

// Suspended reports whether this validator must not vote.
func (o *observer) Suspended() bool { return o.suspended.Load() }

// ObserveOwnVote records that a peer has a vote of this validator.
func (o *observer) ObserveOwnVote(height uint64) {
	o.observed.addOwnVote(height)
}

// Check ends the suspension if voting is safe, and reports whether it did. Call it after each
// report of a peer and each commit, with the height of the chain and the next validators.
func (o *observer) Check(head uint64, validators *types.ValidatorSet) (ended bool) {
	if !o.Suspended() {
		return false
	}

	v := o.view(head, validators)
	if awaitsEcho := o.observed.addReports(v); awaitsEcho {
		o.Clock.AfterFunc(v.echoTimeout(), o.Recheck)
	}
	if needsVotes := o.observed.addSync(v); needsVotes && o.RequestVotes != nil {
		o.RequestVotes()
		o.Clock.AfterFunc(v.echoTimeout(), o.Recheck)
	}

	result := o.observed.decide(v, o.observerConfig)
	if mayVote := result == vote || (result == askPermit && o.Permit()); !mayVote {
		return false
	}

	if o.observed.maxSignedHeight > 0 {
		o.Logger.Info("double-sign protection ended, this validator votes", "height", head+1)
	}
	o.suspended.Store(false)
	return true
}

// Awaited returns the peers whose reports or blocks the validator lacks, or nil if it has enough.
func (o *observer) Awaited(head uint64, validators *types.ValidatorSet) []types.PublicKey {
	return o.view(head, validators).awaited()
}

func (o *observer) view(head uint64, validators *types.ValidatorSet) view {
	v := view{
		self: o.Self, head: head, validators: validators,
		announced: o.Peers.Heights(head, validators).Announced, now: o.Clock.Now(), roundTrip: o.RoundTrip(),
	}
	for _, key := range otherNodes(o.Self, validators, o.Configured) {
		v.others = append(v.others, o.Peers.Get(key))
	}

	return v
}
