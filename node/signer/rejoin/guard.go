// Package rejoin decides when a validator without double-sign state may vote again, so that it does not equivocate.
//
// An observer suspends voting while the validator watches the network, and a floorRule finds the heights and rounds at
// which it may sign. Guard joins both with the signer and the core, and explains what the validator waits for.
package rejoin

import (
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Config is the configuration of a Guard. All fields are required but FirstStart, HasStarted and AskForBlock.
type Config struct {
	Self           types.PublicKey
	Configured     []types.PublicKey // the configured peers at the start; see SetPeers
	FirstStart     bool              // the user states that this validator has never signed; see SetFirstStart
	HasStarted     bool              // the chain has had a block; see SetHasStarted
	ProposeTimeout time.Duration
	// AskForBlock asks all peers for a block. It is nil on a network without staking, which has no such request.
	AskForBlock func(height uint64)

	Chain     *chain.Chain
	Signer    *signer.Signer
	SignState store.SignState
	Peers     *peers.Tracker
	Clock     clock.Clock
	Logger    *slog.Logger

	Mesh       func() []p2p.PeerInfo // the configured peers with their names
	Uptime     func() time.Duration
	RoundTrip  func() time.Duration  // the longest between two regions
	Step       func(consensus.Event) // passes an event to the core
	Reevaluate func()                // the reasons for a block may have changed
	Enqueue    func(call func())     // makes a call on the main loop
	Fail       func(error)
}

// Guard tells the core when this validator may vote. Only the main loop may call it, unless a method says otherwise.
type Guard struct {
	Config
	observer  *observer
	floorRule *floorRule

	chainLost    atomic.Bool                 // see MayHaveLostChain
	reason       atomic.Pointer[explanation] // why this validator does not vote
	loggedReason string
	reports      int           // peers that had reported at the last call of Explain
	lastReportAt time.Duration // uptime at which that number grew last
}

// NewGuard returns a Guard. It suspends voting if the double-sign state is missing or damaged.
func NewGuard(c Config) *Guard {
	g := &Guard{Config: c}
	g.floorRule = newFloorRule(floorConfig{
		Self: c.Self, ProposeTimeout: c.ProposeTimeout, Peers: c.Peers, Strict: c.AskForBlock != nil,
	})
	g.observer = newObserver(observerConfig{
		Self: c.Self, Configured: c.Configured, FirstStart: c.FirstStart, HasStarted: c.HasStarted, ProposeTimeout: c.ProposeTimeout,
		Peers: c.Peers, Clock: c.Clock, Logger: c.Logger, RoundTrip: c.RoundTrip,
		RequestVotes: g.requestVotes,
		Permit:       g.permitVoting,
		Recheck:      func() { c.Enqueue(g.Check) },
	}, c.SignState.Uncertain())
	g.updateChainLost()

	return g
}

// Start notifies the core of a suspension, before its first height.
func (g *Guard) Start() {
	if g.Suspended() {
		g.Step(consensus.VotingAllowed{Allowed: false})
		g.Check()
	}
}

// Suspended reports whether this validator must not vote. Any goroutine may call it.
func (g *Guard) Suspended() bool { return g.observer.Suspended() }

// MayHaveLostChain reports whether this node may have had blocks that it does not know of. Any goroutine may call it.
func (g *Guard) MayHaveLostChain() bool { return g.Suspended() && g.chainLost.Load() }

// SetFirstStart replaces Config.FirstStart. It has no effect on a validator that votes.
func (g *Guard) SetFirstStart(firstStart bool) { g.observer.FirstStart = firstStart }

// SetHasStarted replaces Config.HasStarted. It has no effect on a validator that votes.
func (g *Guard) SetHasStarted(hasStarted bool) { g.observer.HasStarted = hasStarted }

// SetPeers replaces Config.Configured.
func (g *Guard) SetPeers(keys []types.PublicKey) { g.observer.Configured = keys }

// ObserveOwnVote takes the height of a verified vote of this validator that a peer has sent. The main loop must not
// call it.
func (g *Guard) ObserveOwnVote(height uint64) {
	if g.Suspended() {
		g.Enqueue(func() { g.observer.ObserveOwnVote(height) })
	}
}

// Check lets this validator vote once that is safe.
func (g *Guard) Check() {
	g.updateChainLost()
	if !g.observer.Check(g.Chain.Head().Height, g.Chain.Next().Validators) {
		return
	}

	if err := confirmSignState(g.SignState); err != nil {
		g.Fail(fmt.Errorf("double-sign state: %w", err))
		return
	}
	g.Step(consensus.VotingAllowed{Allowed: true})
}

// requestVotes sends the round status to each peer, as for a new link. They respond with the missing votes.
func (g *Guard) requestVotes() {
	for _, p := range g.Peers.Connected() {
		g.Step(consensus.PeerConnectionChanged{Validator: p.Key, Connected: true})
	}
}

// confirmSignState marks the double-sign state as complete. Otherwise a restart between the end of the
// suspension and the first vote would look like the loss of a disk.
func confirmSignState(state store.SignState) error {
	votes, err := state.Load(store.LastVotes)
	if err != nil {
		return err
	}
	return state.Save(store.LastVotes, votes)
}
