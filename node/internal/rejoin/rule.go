// Package rejoin decides where a validator without double-sign state may sign on a network with staking. One
// conflicting vote would burn stake there, so the validator never signs where it may have signed before.
//
// Each peer reports the height and round that it has reached after the validator has started. Two facts limit
// how far the validator can have been ahead of these reports:
//
//   - It signed at height h+2 only after a quorum had precommitted at h+1. If a quorum of other validators reports
//     at most h, there was no such quorum, even if less than a third of the stake lies.
//   - It left a round only after votes of others in that round. So it was at most one round ahead of all others.
//
// Usually the others decide the two heights that remain. If they cannot, the validator skips the rounds in which
// it may have signed, and they follow it.
package rejoin

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/signer"
	"github.com/posnet/posnet/node/types"
)

const (
	// stallTimeouts is the number of propose timeouts after which the others are unlikely to decide without this
	// validator although their stake suffices. Some of them may have lost their disks too.
	stallTimeouts = 10
	// roundMargin is the distance from the highest reported round to the first safe one.
	roundMargin = 2
	// maxRound is above the round of any honest report, and leaves room for later rounds.
	maxRound = 1 << 30
)

// Height is the height above the validator's newest block.
type Height struct {
	Number           uint64
	Validators, Next *types.ValidatorSet // of this height and the next
}

// Rule collects the reports of peers. It is not safe for concurrent use.
type Rule struct {
	self           types.PublicKey
	proposeTimeout time.Duration
	reports        map[types.PublicKey]consensus.RoundStatus

	lastUnsafe uint64    // the greatest height at which the validator may have signed; 0 while that is unknown
	knownAt    time.Time // when lastUnsafe was set
}

// New returns the rule of a validator that has just started.
func New(self types.PublicKey, proposeTimeout time.Duration) *Rule {
	return &Rule{self: self, proposeTimeout: proposeTimeout, reports: map[types.PublicKey]consensus.RoundStatus{}}
}

// Observe records the report of a peer. Only its lowest one matters: the validator has signed nothing since.
func (r *Rule) Observe(from types.PublicKey, s consensus.RoundStatus) {
	if first, ok := r.reports[from]; (!ok || s.Height < first.Height) && s.Round < maxRound {
		r.reports[from] = s
	}
}

// NeedsBlocks reports whether more blocks would let the validator vote.
func (r *Rule) NeedsBlocks(height uint64) bool { return height <= r.lastUnsafe }

// Missing returns the validators that have not reported, or only greater heights.
func (r *Rule) Missing(h Height) []types.PublicKey {
	return slices.DeleteFunc(r.others(h), func(key types.PublicKey) bool {
		s, ok := r.reports[key]
		return ok && s.Height <= h.Number
	})
}

// Check reports whether the validator may sign from now on. If so, it must first store the floor, unless that is zero.
func (r *Rule) Check(h Height, now time.Time) (floor signer.Floor, ok bool) {
	missing := r.Missing(h)
	if r.lastUnsafe == 0 {
		if len(missing) > 0 && !isQuorumWithout(h.Next, append(missing, r.self)...) {
			return floor, false
		}

		r.lastUnsafe = h.Number + 1
		r.knownAt = now
	}

	_, votesNow := h.Validators.Find(r.self)
	_, votesNext := h.Next.Find(r.self)
	switch {
	case h.Number > r.lastUnsafe, !votesNow && !votesNext:
		return floor, true
	case len(missing) > 0:
		return floor, false
	case r.isNewNetwork(h):
		return floor, true
	case now.Sub(r.knownAt) < r.skipDelay(h):
		return floor, false
	}

	floor = signer.Floor{Height: r.lastUnsafe, Round: roundMargin}
	for _, key := range r.others(h) {
		floor.Round = max(floor.Round, r.reports[key].Round+roundMargin)
	}

	return floor, true
}

// skipDelay returns the time before the validator skips rounds. Meanwhile peers return its lock, or decide.
func (r *Rule) skipDelay(h Height) time.Duration {
	if isQuorumWithout(h.Validators, r.self) {
		return stallTimeouts * r.proposeTimeout
	}

	return r.proposeTimeout
}

// isNewNetwork reports whether there is no block, and no validator had received any signed message when it reported.
func (r *Rule) isNewNetwork(h Height) bool {
	untouched := consensus.RoundStatus{Height: 1, POLRound: types.NoRound}
	hasStarted := func(key types.PublicKey) bool { return r.reports[key] != untouched }

	return h.Number == 1 && !slices.ContainsFunc(r.others(h), hasStarted)
}

// others returns the other validators of both heights, each once.
func (r *Rule) others(h Height) (keys []types.PublicKey) {
	for _, v := range slices.Concat(h.Validators.List(), h.Next.List()) {
		if v.Key != r.self && !slices.Contains(keys, v.Key) {
			keys = append(keys, v.Key)
		}
	}

	return keys
}

func isQuorumWithout(validators *types.ValidatorSet, keys ...types.PublicKey) bool {
	stake := validators.Total()
	for _, key := range keys {
		v, _ := validators.ByKey(key)
		stake -= v.Stake
	}

	return validators.IsQuorum(stake)
}
