package sim

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// Adversary is a validator that breaks the rules. Its node runs an honest process, whose
// messages the adversary changes, drops or adds to.
type Adversary interface {
	// beginHeight is called when the process starts a height.
	beginHeight(n *node)
	// handleSend sends a message of the process to a node, or to everyone, in its own way.
	// It returns false to send it unchanged.
	handleSend(n *node, to int, message any) bool
	// handleMessage handles a message to the process in its own way. It returns false to
	// deliver it unchanged.
	handleMessage(n *node, from int, message any) bool
}

// honest is the part of an adversary that follows the rules.
type honest struct{}

func (honest) beginHeight(*node)                  {}
func (honest) handleSend(*node, int, any) bool    { return false }
func (honest) handleMessage(*node, int, any) bool { return false }

// addProposal records a proposed block, for nodes that decide it without its proposal and
// for adversaries.
func (w *Simulation) addProposal(p *types.Proposal) {
	if w.proposal(p.Height, p.Block()) == nil {
		w.proposals[p.Height] = append(w.proposals[p.Height], p)
	}
}

// proposal returns the first proposal of a block, or nil.
func (w *Simulation) proposal(height uint64, block types.Hash) *types.Proposal {
	for _, p := range w.proposals[height] {
		if p.Block() == block {
			return p
		}
	}
	return nil
}

// randomBlockHash returns the hash of a block that was proposed at a height, an unknown
// hash, or zero.
func (w *Simulation) randomBlockHash(height uint64) types.Hash {
	proposals := w.proposals[height]
	if k := w.rng.IntN(len(proposals) + 2); k < len(proposals) {
		return proposals[k].Block()
	} else if k > len(proposals) {
		return w.unknownHash()
	}
	return types.Hash{}
}

// ownVote returns a message if it is a vote that the process broadcasts, otherwise nil.
func (n *node) ownVote(to int, message any) *types.Vote {
	if v, ok := message.(*types.Vote); ok && to == everyone && v.Validator == n.key {
		return v
	}
	return nil
}

// ownProposal returns a message if it is a proposal that the process broadcasts, otherwise
// nil.
func (n *node) ownProposal(to int, message any) *types.Proposal {
	if p, ok := message.(*types.Proposal); ok && to == everyone && p.Validator == n.key {
		return p
	}
	return nil
}

// variant returns a signed proposal of another block with the same records. It is nil if p
// proposes a block of an earlier round.
func (n *node) variant(p *types.Proposal, valid bool) *types.Proposal {
	if p.ValidRound != types.NoRound {
		return nil
	}
	h := p.Header
	if h.Time += types.Time(1 + n.w.rng.IntN(1000)); !valid {
		h.State = n.w.unknownHash()
	}
	other := &types.Proposal{Height: p.Height, Round: p.Round, ValidRound: types.NoRound, Header: h, RecordIDs: slices.Clone(p.RecordIDs)}
	n.sign(other)
	return other
}
