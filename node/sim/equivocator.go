package sim

import "github.com/posnet/posnet/node/types"

// Equivocator votes and proposes differently to different peers.
type Equivocator struct{ honest }

func (Equivocator) handleSend(n *node, to int, message any) bool {
	if v := n.ownVote(to, message); v != nil {
		n.sendConflicting(v, n.voteFor(v, n.w.randomBlockHash(v.Height)))
		return true
	}
	if p := n.ownProposal(to, message); p != nil {
		if other := n.variant(p, true); other != nil {
			n.sendConflicting(p, other)
			return true
		}
	}
	return false
}

// voteFor signs the same vote for another block.
func (n *node) voteFor(v *types.Vote, block types.Hash) any {
	other := *v
	other.Block = block
	return n.sign(&other)
}

// sendConflicting sends each peer one of two messages, both, or neither.
func (n *node) sendConflicting(a, b any) {
	for to := range n.w.nodes {
		which := n.w.rng.IntN(8)
		if which != 0 && which < 5 {
			n.transmit(to, a)
		}
		if which >= 4 {
			n.transmit(to, b)
		}
	}
}
