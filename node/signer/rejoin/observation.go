package rejoin

import (
	"time"

	"github.com/posnet/posnet/node/p2p/peers"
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
	// They send them as soon as they are connected, and on request. Regions prolong it: see view.echoTimeout.
	voteEchoTimeout = 300 * time.Millisecond
	// firstStartDelay is how long absent peers have to contradict a first start, if they could
	// have a chain that no other peer has. A peer that runs connects within two seconds.
	firstStartDelay = 5 * time.Second
)

// observation is what a suspended validator has learned since its start. It reads no clock and calls nothing.
type observation struct {
	maxSignedHeight uint64    // the greatest height at which this validator may have voted
	ownVoteSeen     bool      // which disproves FirstStart
	quorumAt        time.Time // when a quorum had reported; zero until then
	witnessesAt     time.Time // when enough witnesses had reported too; zero until then
	caughtUpAt      time.Time // when this validator had their blocks too; zero until then
}

func (o *observation) addOwnVote(height uint64) {
	o.ownVoteSeen = true
	o.maxSignedHeight = max(o.maxSignedHeight, height)
}

// addReports derives from the heights of the peers where this validator may have voted. Later reports grow
// with the chain and do not matter. It reports whether the wait for own votes starts now.
func (o *observation) addReports(v view) (awaitsEcho bool) {
	switch {
	case !v.hasQuorumOfReports(): // block sync may have changed the validators
		o.quorumAt = time.Time{}
	case o.quorumAt.IsZero():
		o.quorumAt = v.now
	}

	switch {
	case o.quorumAt.IsZero() || !v.hasWitnesses(types.MaxHeight):
		o.witnessesAt = time.Time{}
	case o.witnessesAt.IsZero():
		o.witnessesAt = v.now
		awaitsEcho = true
	case v.elapsed(o.witnessesAt, v.echoTimeout()):
		return false
	}

	for _, p := range v.others {
		if height := max(p.Height, p.LowestHeight); p.Reported && height > 0 {
			o.maxSignedHeight = max(o.maxSignedHeight, height+heightMargin)
		}
	}
	return awaitsEcho
}

// addSync starts the wait for own votes when the validator has caught up: it has discarded those that came
// earlier. Later announcements do not restart the wait, or a faulty peer could prolong it forever.
func (o *observation) addSync(v view) (needsVotes bool) {
	if o.witnessesAt.IsZero() || !v.hasWitnesses(v.head) {
		o.caughtUpAt = time.Time{}
		return false
	}
	if !o.caughtUpAt.IsZero() || v.head < v.announced {
		return false
	}

	o.caughtUpAt = v.now
	return v.head < o.maxSignedHeight
}

// verdict is whether a suspension ends.
type verdict int

const (
	wait      verdict = iota
	askPermit         // it ends if observerConfig.Permit agrees
	vote
)

func (o *observation) decide(v view, c observerConfig) verdict {
	if o.quorumAt.IsZero() {
		return wait
	}

	firstStart := c.FirstStart && !o.ownVoteSeen
	caughtUp := v.head >= v.announced
	hasWaited := caughtUp && v.elapsed(o.caughtUpAt, maxObservationRounds*c.ProposeTimeout)

	switch {
	case c.HasStarted && v.head == 0 && !firstStart:
		return wait // it would vote for a second block 1
	case !v.hasWitnesses(v.head):
		return vote.onlyIf(firstStart && caughtUp && v.elapsed(o.quorumAt, firstStartDelay))
	case firstStart && o.maxSignedHeight == 0, len(v.others) == 0:
		return vote // a new network, or one without other nodes
	case !v.elapsed(o.witnessesAt, v.echoTimeout()):
		return wait
	case c.Permit != nil && !firstStart:
		// Permit knows only validators. If they have lost their disks too, a full node may have the only chain.
		hasReportedBlocks := v.head+heightMargin >= o.maxSignedHeight
		return askPermit.onlyIf(hasReportedBlocks || hasWaited)
	case v.head >= o.maxSignedHeight:
		return vote
	case !caughtUp || !v.elapsed(o.caughtUpAt, v.echoTimeout()):
		return wait
	}
	return vote.onlyIf(firstStart || hasWaited)
}

func (v verdict) onlyIf(condition bool) verdict {
	if !condition {
		return wait
	}
	return v
}

// view is the network as a validator sees it at one moment.
type view struct {
	self       types.PublicKey
	head       uint64
	validators *types.ValidatorSet // of the next height
	others     []peers.Peer        // see otherNodes
	announced  uint64              // see peers.Heights
	now        time.Time
	roundTrip  time.Duration // the longest between two regions
}

// echoTimeout lets a request for own votes reach the farthest peer, and its response return.
func (v view) echoTimeout() time.Duration { return voteEchoTimeout + v.roundTrip }

func (v view) elapsed(since time.Time, d time.Duration) bool { return v.now.Sub(since) >= d }

// awaited implements observer.Awaited.
func (v view) awaited() []types.PublicKey {
	if v.hasQuorumOfReports() && v.hasWitnesses(v.head) {
		return nil
	}
	return v.absent(v.head)
}

// hasQuorumOfReports reports whether this validator and those that reported their height are a quorum.
func (v view) hasQuorumOfReports() bool {
	return v.validators.IsQuorum(v.validators.Total() - observedStake(v.absent(types.MaxHeight), v.validators))
}

// hasWitnesses reports whether this validator and the absent peers cannot have decided blocks above a height
// by themselves. A validator that is a quorum by itself needs all peers, also those without a stake:
// it may have given them one in the blocks that it has lost.
func (v view) hasWitnesses(height uint64) bool {
	absent := v.absent(height)
	return len(absent) == 0 || !v.validators.IsQuorum(observedStake(append(absent, v.self), v.validators))
}

// absent returns the peers that have not reported, or only greater heights.
func (v view) absent(height uint64) []types.PublicKey {
	var keys []types.PublicKey
	for _, p := range v.others {
		if !p.Reported || p.LowestHeight > height {
			keys = append(keys, p.Key)
		}
	}
	return keys
}

// otherNodes returns the other validators and the configured peers, each once.
func otherNodes(self types.PublicKey, validators *types.ValidatorSet, configured []types.PublicKey) []types.PublicKey {
	keys := make([]types.PublicKey, 0, validators.Len())
	for i := range validators.Len() {
		if key := validators.At(i).Key; key != self {
			keys = append(keys, key)
		}
	}

	for _, key := range configured {
		if _, isValidator := validators.Find(key); !isValidator {
			keys = append(keys, key)
		}
	}
	return keys
}

func observedStake(keys []types.PublicKey, validators *types.ValidatorSet) (stake uint64) {
	for _, key := range keys {
		v, _ := validators.ByKey(key)
		stake += v.Stake
	}
	return stake
}
