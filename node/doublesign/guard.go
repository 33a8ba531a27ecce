// Package doublesign prevents equivocation by a validator that has lost its double-sign
// state: the validator observes the network before it votes.
package doublesign

import (
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/node/clock"
	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/types"
)

const (
	// maxObservationRounds limits the observation of a validator that has caught up, in
	// propose timeouts. By then the heights at which it may have voted are decided, unless
	// the chain waits for this very validator.
	maxObservationRounds = 10
	// heightMargin is how far above the chain of a peer this validator may have voted. It
	// voted at height h only after a quorum had precommitted block h-1, and members of that
	// quorum had block h-2.
	heightMargin = 2
	// voteEchoTimeout is how long peers have to send votes of this validator that they hold.
	// They send them as soon as they are connected, and on request.
	voteEchoTimeout = 300 * time.Millisecond
	// firstStartDelay is how long absent peers have to contradict a first start, if they could
	// have a chain that no other peer has. A peer that runs connects within two seconds.
	firstStartDelay = 5 * time.Second
)

// Config is the configuration of a Guard. All fields are required but FirstStart, RequestVotes and Permit.
// Configured and FirstStart may change between calls of Check.
type Config struct {
	Self           types.PublicKey
	Configured     []types.PublicKey // the configured peers
	FirstStart     bool              // the user states that this validator has never signed
	ProposeTimeout time.Duration
	Peers          *peers.Tracker
	Clock          clock.Clock
	Logger         *slog.Logger
	Recheck        func() // called when it is time to call Check again
	RequestVotes   func() // asks all peers for their votes of the height above the head
	// Permit replaces the second condition of a Guard and its timeout, except for a first start. It is
	// called once the validator has the blocks of its peers. If it returns true, the suspension ends.
	Permit func() bool
}

// Guard suspends the voting of a validator without double-sign state. It has two conditions:
//
//   - The validator has the blocks of a witness from each quorum that it may have been part of.
//     Otherwise it could finalize a second chain. No timeout replaces this, only FirstStart.
//   - The chain is above the heights at which it may have voted. A chain that waits for this
//     validator never gets there. It then continues from the own votes that peers have returned.
//
// Only Suspended is safe for concurrent use.
type Guard struct {
	Config
	suspended       atomic.Bool
	maxSignedHeight uint64    // the greatest height at which this validator may have voted
	ownVoteSeen     bool      // which disproves FirstStart
	quorumAt        time.Time // when a quorum had reported; zero until then
	witnessesAt     time.Time // when enough witnesses had reported too; zero until then
	caughtUpAt      time.Time // when this validator had their blocks too; zero until then
}

// NewGuard returns a Guard. It suspends voting if the double-sign state is missing or damaged.
func NewGuard(c Config, stateLost bool) *Guard {
	g := &Guard{Config: c}
	g.suspended.Store(stateLost)
	return g
}

// Suspended reports whether this validator must not vote.
func (g *Guard) Suspended() bool { return g.suspended.Load() }

// ObserveOwnVote records that a peer has a vote of this validator.
func (g *Guard) ObserveOwnVote(height uint64) {
	g.ownVoteSeen = true
	g.maxSignedHeight = max(g.maxSignedHeight, height)
}

// Check ends the suspension if voting is safe, and reports whether it did. Call it after each
// report of a peer and each commit, with the height of the chain and the next validators.
func (g *Guard) Check(head uint64, validators *types.ValidatorSet) (ended bool) {
	if !g.Suspended() {
		return false
	}

	g.observe(validators)
	g.observeSync(head, validators)
	if !g.mayVote(head, validators) {
		return false
	}

	if g.maxSignedHeight > 0 {
		g.Logger.Info("double-sign protection ended, this validator votes", "height", head+1)
	}
	g.suspended.Store(false)
	return true
}

// Awaited returns the peers whose reports or blocks the validator lacks, or nil if it has enough.
func (g *Guard) Awaited(head uint64, validators *types.ValidatorSet) []types.PublicKey {
	if g.hasQuorumOfReports(validators) && g.hasWitnesses(head, validators) {
		return nil
	}
	return g.absent(head, validators)
}

// observe derives from the heights of the peers where this validator may have voted. Later reports grow
// with the chain and do not matter.
func (g *Guard) observe(validators *types.ValidatorSet) {
	switch {
	case !g.hasQuorumOfReports(validators): // block sync may have changed the validators
		g.quorumAt = time.Time{}
	case g.quorumAt.IsZero():
		g.quorumAt = g.Clock.Now()
	}

	switch {
	case g.quorumAt.IsZero() || !g.hasWitnesses(types.MaxHeight, validators):
		g.witnessesAt = time.Time{}
	case g.witnessesAt.IsZero():
		g.witnessesAt = g.Clock.Now()
		g.Clock.AfterFunc(voteEchoTimeout, g.Recheck)
	case g.elapsed(g.witnessesAt, voteEchoTimeout):
		return
	}

	for _, key := range g.others(validators) {
		p := g.Peers.Get(key)
		if height := max(p.Height, p.LowestHeight); p.Reported && height > 0 {
			g.maxSignedHeight = max(g.maxSignedHeight, height+heightMargin)
		}
	}
}

// observeSync starts the wait for own votes when the validator has caught up: it has discarded those that came
// earlier. Later announcements do not restart the wait, or a faulty peer could prolong it forever.
func (g *Guard) observeSync(head uint64, validators *types.ValidatorSet) {
	if g.witnessesAt.IsZero() || !g.hasWitnesses(head, validators) {
		g.caughtUpAt = time.Time{}
		return
	}
	if !g.caughtUpAt.IsZero() || head < g.Peers.Heights(head, validators).Announced {
		return
	}

	g.caughtUpAt = g.Clock.Now()
	if head < g.maxSignedHeight && g.RequestVotes != nil {
		g.RequestVotes()
		g.Clock.AfterFunc(voteEchoTimeout, g.Recheck)
	}
}

func (g *Guard) mayVote(head uint64, validators *types.ValidatorSet) bool {
	if g.quorumAt.IsZero() {
		return false
	}

	firstStart := g.FirstStart && !g.ownVoteSeen
	caughtUp := head >= g.Peers.Heights(head, validators).Announced

	switch {
	case !g.hasWitnesses(head, validators):
		return firstStart && caughtUp && g.elapsed(g.quorumAt, firstStartDelay)
	case firstStart && g.maxSignedHeight == 0, len(g.others(validators)) == 0:
		return true // a new network, or one without other nodes
	case !g.elapsed(g.witnessesAt, voteEchoTimeout):
		return false
	case g.Permit != nil && !firstStart:
		// Permit knows only validators. If they have lost their disks too, a full node may have the only chain.
		hasReportedBlocks := head+heightMargin >= g.maxSignedHeight
		hasWaited := caughtUp && g.elapsed(g.caughtUpAt, maxObservationRounds*g.ProposeTimeout)
		return (hasReportedBlocks || hasWaited) && g.Permit()
	case head >= g.maxSignedHeight:
		return true
	case !caughtUp || !g.elapsed(g.caughtUpAt, voteEchoTimeout):
		return false
	}
	return firstStart || g.elapsed(g.caughtUpAt, maxObservationRounds*g.ProposeTimeout)
}

func (g *Guard) elapsed(since time.Time, d time.Duration) bool { return g.Clock.Now().Sub(since) >= d }

// hasQuorumOfReports reports whether this validator and those that reported their height are a quorum.
func (g *Guard) hasQuorumOfReports(validators *types.ValidatorSet) bool {
	return validators.IsQuorum(validators.Total() - stakeOf(g.absent(types.MaxHeight, validators), validators))
}

// hasWitnesses reports whether this validator and the absent peers cannot have decided blocks above head
// by themselves. A validator that is a quorum by itself needs all peers, also those without a stake:
// it may have given them one in the blocks that it has lost.
func (g *Guard) hasWitnesses(head uint64, validators *types.ValidatorSet) bool {
	absent := g.absent(head, validators)
	return len(absent) == 0 || !validators.IsQuorum(stakeOf(append(absent, g.Self), validators))
}

// absent returns the peers that have not reported, or only heights above head.
func (g *Guard) absent(head uint64, validators *types.ValidatorSet) []types.PublicKey {
	return slices.DeleteFunc(g.others(validators), func(key types.PublicKey) bool {
		p := g.Peers.Get(key)
		return p.Reported && p.LowestHeight <= head
	})
}

// others returns the other validators and the configured peers, each once.
func (g *Guard) others(validators *types.ValidatorSet) []types.PublicKey {
	keys := make([]types.PublicKey, 0, validators.Len())
	for i := range validators.Len() {
		if key := validators.At(i).Key; key != g.Self {
			keys = append(keys, key)
		}
	}

	for _, key := range g.Configured {
		if _, isValidator := validators.Find(key); !isValidator {
			keys = append(keys, key)
		}
	}
	return keys
}

func stakeOf(keys []types.PublicKey, validators *types.ValidatorSet) (stake uint64) {
	for _, key := range keys {
		v, _ := validators.ByKey(key)
		stake += v.Stake
	}
	return stake
}
