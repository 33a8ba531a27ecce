package rejoin

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

// A floorRule decides where a validator without double-sign state may sign. It never signs where it may have signed
// before, as long as it has less than a third of the current stake together with the validators that lie.
//
// The validator first finds the end of the chain, and with it the current stakes: see floorRule.Awaited.
//
// Each peer reports the height and round that it has reached after the validator has started. Two facts limit
// how far the validator can have been ahead of these reports:
//
//   - It signed at height h+2 only after a quorum had precommitted at h+1. If a member of each quorum reports at
//     most h, there was no such quorum.
//   - It entered a round only after a quorum had reached the round before.
//
// Usually the others decide the two heights that remain. If they cannot, the validator skips the rounds in which
// it may have signed, and they follow it.
//
// One gap remains: the validator signs again if it loses its disk just after sending the network's very first message,
// and its peers hide that message.

const (
	// stallTimeouts is the number of propose timeouts after which missing validators are unlikely to report, and the
	// others are unlikely to decide without this validator.
	stallTimeouts = 10
	// roundMargin is the distance from the highest reported round to the first safe one.
	roundMargin = 2
	// maxRound is above the round of any honest report, and leaves room for later rounds.
	maxRound = 1 << 30
)

// floorConfig is the configuration of a floorRule.
type floorConfig struct {
	Self           types.PublicKey
	ProposeTimeout time.Duration
	Peers          *peers.Tracker
	// Strict accepts a peer as a witness only once it has signed, which shows that it has not lost its disk too. The
	// peers of an idle chain sign only on request, so the network must allow that.
	Strict bool
}

// nextHeight is the height above the validator's newest block.
type nextHeight struct {
	Number           uint64
	Validators, Next *types.ValidatorSet // of this height and the next
	IsDecided        bool                // its block is known to have existed, so this is not the end of the chain
}

// floorRule collects the reports of peers. It is not safe for concurrent use.
type floorRule struct {
	config   floorConfig
	reports  map[types.PublicKey]consensus.RoundStatus
	signedAt map[types.PublicKey]uint64 // the greatest height

	hasFoundEnd bool      // see Awaited
	witnessedAt time.Time // when witnesses had first reported; zero until then
	lastUnsafe  uint64    // the greatest height at which the validator may have signed; 0 while that is unknown
}

// newFloorRule returns the rule of a validator that has just started.
func newFloorRule(c floorConfig) *floorRule {
	return &floorRule{
		config:   c,
		reports:  map[types.PublicKey]consensus.RoundStatus{},
		signedAt: map[types.PublicKey]uint64{},
	}
}

// Observe records the report of a peer. Only its lowest one matters: the validator has signed nothing since.
func (r *floorRule) Observe(from types.PublicKey, s consensus.RoundStatus) {
	if first, ok := r.reports[from]; !ok || s.Height < first.Height {
		s.Round = min(s.Round, maxRound)
		r.reports[from] = s
	}
}

// ObserveSigned records a verified message of a validator.
func (r *floorRule) ObserveSigned(validator types.PublicKey, height uint64) {
	r.signedAt[validator] = max(r.signedAt[validator], height)
}

// NeedsBlocks reports whether more blocks, or the attempt to make them, would let the validator vote.
func (r *floorRule) NeedsBlocks(height uint64) bool {
	return height <= r.lastUnsafe || r.lastUnsafe == 0 && !r.witnessedAt.IsZero()
}

// Unproven returns the validators that are no witnesses, if the others are too few. Waiting does not help then.
func (r *floorRule) Unproven(h nextHeight) []types.PublicKey {
	if unproven := r.unproven(h); len(r.missing(h)) > 0 && !r.hasWitnesses(h, unproven) {
		return unproven
	}

	return nil
}

// missing returns the validators that have not reported, or only greater heights.
func (r *floorRule) missing(h nextHeight) []types.PublicKey {
	return slices.DeleteFunc(r.others(h), func(key types.PublicKey) bool {
		s, ok := r.reports[key]
		return ok && s.Height <= h.Number
	})
}

// Check reports whether the validator may sign from now on. If so, it must first store the floor, unless that is zero.
func (r *floorRule) Check(h nextHeight, configured []types.PublicKey, now time.Time) (floor signer.Floor, ok bool) {
	missing := r.missing(h)
	if r.witnessedAt.IsZero() && r.hasWitnesses(h, missing) {
		r.witnessedAt = now
	}
	if len(r.Awaited(h, configured)) > 0 {
		return floor, false
	}

	mayIgnoreMissing := len(missing) == 0 || r.hasWaited(stallTimeouts, now) && r.hasWitnesses(h, r.unproven(h))
	if r.lastUnsafe == 0 {
		if !mayIgnoreMissing && !isQuorumWithout(h.Next, append(missing, r.config.Self)...) {
			return floor, false
		}
		r.lastUnsafe = h.Number + 1
	}

	_, votesNow := h.Validators.Find(r.config.Self)
	_, votesNext := h.Next.Find(r.config.Self)
	switch {
	case h.Number > r.lastUnsafe, !votesNow && !votesNext:
		return floor, true
	case !mayIgnoreMissing:
		return floor, false
	case r.isNewNetwork(h):
		return floor, true
	case !r.hasWaited(r.skipTimeouts(h), now):
		return floor, false
	}

	return signer.Floor{Height: r.lastUnsafe, Round: r.highestRound(h, missing) + roundMargin}, true
}

// lowerFloor returns the floor that suffices at a height. No quorum had reached the last height of a floor, so the
// validator had not left its first round.
func lowerFloor(floor signer.Floor, height uint64) signer.Floor {
	if height == floor.Height {
		floor.Round = min(floor.Round, roundMargin)
	}

	return floor
}

// hasWitnesses reports whether each quorum has another member than this validator and the absent ones.
func (r *floorRule) hasWitnesses(h nextHeight, absent []types.PublicKey) bool {
	return len(absent) == 0 || !r.isQuorumWith(h, absent)
}

// isQuorumWith reports whether this validator and some others are a quorum at either height.
func (r *floorRule) isQuorumWith(h nextHeight, others []types.PublicKey) bool {
	keys := append(slices.Clip(others), r.config.Self)
	return h.Validators.IsQuorum(stakeOf(h.Validators, keys...)) || h.Next.IsQuorum(stakeOf(h.Next, keys...))
}

// unproven returns the validators that are no witnesses.
func (r *floorRule) unproven(h nextHeight) []types.PublicKey {
	missing := r.missing(h)

	return slices.DeleteFunc(r.others(h), func(key types.PublicKey) bool {
		return !slices.Contains(missing, key) && (!r.config.Strict || r.signedAt[key] >= h.Number)
	})
}

func (r *floorRule) hasWaited(timeouts int, now time.Time) bool {
	return !r.witnessedAt.IsZero() && now.Sub(r.witnessedAt) >= time.Duration(timeouts)*r.config.ProposeTimeout
}

// skipTimeouts returns the number of propose timeouts before the validator skips rounds. Meanwhile peers return its
// lock, or decide.
func (r *floorRule) skipTimeouts(h nextHeight) int {
	if isQuorumWithout(h.Validators, r.config.Self) {
		return stallTimeouts
	}

	return 1
}

// isNewNetwork reports whether there is no block, and no validator had received any signed message when it reported.
func (r *floorRule) isNewNetwork(h nextHeight) bool {
	untouched := consensus.RoundStatus{Height: 1, POLRound: types.NoRound}
	hasStarted := func(key types.PublicKey) bool { return r.reports[key] != untouched }

	return h.Number == 1 && !slices.ContainsFunc(r.others(h), hasStarted)
}

// others returns the other validators of both heights, each once.
func (r *floorRule) others(h nextHeight) (keys []types.PublicKey) {
	for _, v := range slices.Concat(h.Validators.List(), h.Next.List()) {
		if v.Key != r.config.Self && !slices.Contains(keys, v.Key) {
			keys = append(keys, v.Key)
		}
	}

	return keys
}

func isQuorumWithout(validators *types.ValidatorSet, keys ...types.PublicKey) bool {
	return validators.IsQuorum(validators.Total() - stakeOf(validators, keys...))
}

func stakeOf(validators *types.ValidatorSet, keys ...types.PublicKey) (stake uint64) {
	for _, key := range keys {
		v, _ := validators.ByKey(key)
		stake += v.Stake
	}

	return stake
}
