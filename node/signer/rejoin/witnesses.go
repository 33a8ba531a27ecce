package rejoin

import (
	"slices"

	"github.com/posnet/posnet/node/p2p/peers"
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
// The result is final: the validator has signed nothing since. But at a decided height, a peer may still get its disk back.
func (r *floorRule) Awaited(h nextHeight, configured []types.PublicKey) []types.PublicKey {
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

	r.hasFoundEnd = !h.IsDecided
	return nil
}

// mayBeAhead reports whether a peer may have the block of a height. A suspended one may have fetched it since its report.
func mayBeAhead(p peers.Peer, h nextHeight) bool {
	return !p.Reported || p.LastHeight >= h.Number || p.Voting == peers.VotingSuspended && !p.Connected
}

// isWitness reports whether a validator had signed nothing above a height when this one started.
func (r *floorRule) isWitness(key types.PublicKey, h nextHeight) bool {
	p := r.config.Peers.Get(key)
	return p.Voting == peers.VotingAllowed && p.VotingSince < h.Number
}
