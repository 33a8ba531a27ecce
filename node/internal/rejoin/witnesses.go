package rejoin

import (
	"slices"
	"time"

	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/types"
)

// Awaited returns the peers that may have a longer chain, or nil once the validator has found the end of the chain.
//
// Until then its validator sets may be outdated, and validators that are a small minority today may be a quorum in
// them. If they have lost their disks together, their reports prove nothing to each other. So one of these must hold,
// and no timeout replaces them:
//
//   - Each quorum has a member that remembers what it has signed, and that was not ahead.
//   - No validator and no configured peer is silent or ahead.
//
// The result is final: the validator has signed nothing since.
func (r *Rule) Awaited(h Height, configured []types.PublicKey) []types.PublicKey {
	if r.hasFoundEnd {
		return nil
	}

	var awaited []types.PublicKey
	for _, key := range slices.Concat(configured, r.others(h)) {
		if mayBeAhead(r.config.Peers.Get(key), h) && !slices.Contains(awaited, key) {
			awaited = append(awaited, key)
		}
	}

	noWitnesses := slices.DeleteFunc(r.others(h), func(key types.PublicKey) bool { return r.isWitness(key, h) })
	if len(awaited) > 0 && r.isQuorumWith(h, noWitnesses) {
		return awaited
	}

	r.hasFoundEnd = true
	return nil
}

// assumesFirstStart is the one exception, for users who keep no list of first starts. Their new network begins although
// validators of its genesis have never appeared. Any other awaited peer shows that the network may have grown.
func (r *Rule) assumesFirstStart(h Height, awaited []types.PublicKey, now time.Time) bool {
	showsHistory := func(key types.PublicKey) bool {
		_, isFounder := h.Validators.Find(key)
		return !isFounder || r.config.Peers.Get(key).Reported
	}

	return !r.config.ListsFirstStarts && !r.config.Strict && h.Number == 1 &&
		!slices.ContainsFunc(awaited, showsHistory) && r.hasWaited(stallTimeouts, now)
}

// mayBeAhead reports whether a peer may have the block of a height. A suspended one may have fetched it since its report.
func mayBeAhead(p peers.Peer, h Height) bool {
	return !p.Reported || p.LastHeight >= h.Number || p.Voting == peers.VotingSuspended && !p.Connected
}

// isWitness reports whether a validator had signed nothing above a height when this one started.
func (r *Rule) isWitness(key types.PublicKey, h Height) bool {
	p := r.config.Peers.Get(key)
	if p.Voting != peers.VotingUnknown {
		return p.Voting == peers.VotingAllowed && p.VotingSince < h.Number
	}

	// An older release does not report the loss of its disk. Blocks or a signature are the best evidence against it.
	// But a signature for the first block is none if this validator has started before: both may have lost the chain.
	mayRestartChain := h.Number == 1 && r.config.ListsFirstStarts
	hasSigned := r.signedAt[key] >= h.Number && !mayRestartChain

	return p.Reported && p.LowestHeight < h.Number && (p.LowestHeight > 0 || hasSigned)
}
