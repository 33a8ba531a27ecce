package sim

import "github.com/posnet/posnet/node/types"

// InvalidProposer proposes invalid blocks.
type InvalidProposer struct{ honest }

func (InvalidProposer) handleSend(n *node, to int, message any) bool {
	if p := n.ownProposal(to, message); p != nil {
		if invalid := n.variant(p, false); invalid != nil {
			n.transmit(everyone, invalid)
			return true
		}
	}
	return false
}

// FalsePOLProposer attacks nodes that are locked on a block which they cannot decide without each other.
// It prepares a second block in each of its turns and precommits nothing. In a later turn it proposes a
// block on which no node is locked. That block never had the valid round (proof of lock, POL) of the
// proposal.
type FalsePOLProposer struct{ AlwaysYes }

func (f FalsePOLProposer) handleSend(n *node, to int, message any) bool {
	if p := n.ownProposal(to, message); p != nil {
		if earlier := n.w.earlierBlock(p); earlier != nil {
			n.transmit(everyone, n.sign(&types.Proposal{
				Height: p.Height, Round: p.Round, ValidRound: int64(p.Round) - 1, Header: earlier.Header, RecordIDs: earlier.RecordIDs,
			}))
		} else {
			n.variant(p, true)
			n.transmit(everyone, p)
		}
		return true
	}
	if v := n.ownVote(to, message); v != nil && v.Kind == types.Precommit {
		n.transmit(everyone, n.voteFor(v, types.Hash{}))
		return true
	}
	return f.AlwaysYes.handleSend(n, to, message)
}

// earlierBlock returns another block than that of a proposal, which was first proposed in an earlier
// round. It returns nil if there is none.
func (w *Simulation) earlierBlock(than *types.Proposal) *types.Proposal {
	proposals := w.proposals[than.Height]
	for _, i := range w.rng.Perm(len(proposals)) {
		if p := proposals[i]; p.Header.Round < than.Round && p.Block() != than.Block() {
			return p
		}
	}
	return nil
}
