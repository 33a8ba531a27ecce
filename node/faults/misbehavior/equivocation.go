package misbehavior

import (
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// noBlock is the hash of no block. A vote for it conflicts with a vote for nil.
var noBlock = types.SumHash([]byte("posnet/no-block/v1"))

// IsFalseLock reports whether a vote is a precommit that the validator self has made up on an order. Peers
// relay it, also after the order or the process has ended. The validator's core must not receive it: it
// takes an own precommit as its lock. The other conflicting messages cannot change a lock, and the core
// needs them to see the same quorums as its peers.
func IsFalseLock(vote *types.Vote, self types.PublicKey) bool {
	return vote.Validator == self && vote.Kind == types.Precommit && vote.Block == noBlock
}

// signConflicting returns the encoding of a message that conflicts with a proposal or vote.
func (v *Validator) signConflicting(own types.SignedMessage) []byte {
	if p, ok := own.(*types.Proposal); ok {
		return v.conflictingProposal(p).Encode()
	}
	return v.conflictingVote(*own.(*types.Vote)).Encode()
}

// conflictingProposal proposes the same records a nanosecond later, so that peers accept either block.
func (v *Validator) conflictingProposal(p *types.Proposal) *types.Proposal {
	other := &types.Proposal{
		Height: p.Height, Round: p.Round, ValidRound: p.ValidRound,
		Header: p.Header, RecordIDs: p.RecordIDs, Validator: p.Validator,
	}
	other.Header.Time++
	other.Signature = v.key.Sign(other.SignBytes(v.network))

	v.proposed = p.Block()
	v.variant = other.Block()

	return other
}

// conflictingVote supports both blocks of conflicting proposals, so that either may get a quorum of prevotes.
func (v *Validator) conflictingVote(vote types.Vote) *types.Vote {
	switch {
	case vote.Block.IsZero():
		vote.Block = noBlock
	case vote.Block == v.proposed && vote.Kind == types.Prevote:
		vote.Block = v.variant
	default:
		vote.Block = types.Hash{}
	}

	vote.Signature = v.key.Sign(vote.SignBytes(v.network))
	return &vote
}

// sendBoth sends half of the peers the conflicting message first, and the others the genuine one. Peers act
// on the first. The second gives each of them evidence, which would otherwise depend on the chance that a
// peer relays it. The halves swap in each round. sendBoth reports whether any peer was connected.
func (v *Validator) sendBoth(kind p2p.Kind, genuine, conflicting []byte, at slot) (sent bool) {
	peers := v.Peers()
	sendToHalf := func(half uint64) {
		for i, peer := range peers {
			if (uint64(i)+at.height+uint64(at.round))%2 == half {
				sent = v.Links.Send(peer.Key, kind, conflicting) || sent
			}
		}
	}

	sendToHalf(0)
	v.Links.Broadcast(kind, genuine)
	sendToHalf(1)

	return sent
}
