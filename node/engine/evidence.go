package engine

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/internal/equivocation"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// detectEquivocation compares an unverified message with the earlier ones of its signer. The main loop
// must not call it.
func (e *Engine) detectEquivocation(m types.SignedMessage) {
	switch m := m.(type) {
	case *types.Vote:
		if evidence := e.detector.ObserveVote(m); evidence != nil {
			e.enqueueCall(func() { e.addEvidence(*evidence) })
		}
	case *types.Proposal:
		if evidence := e.detector.ObserveProposal(m); evidence != nil {
			e.enqueueCall(func() { e.addProposalEvidence(*evidence, m) })
		}
	}
}

// addProposalEvidence stores two conflicting proposals, and sends the peers those that it has in full.
// second is nil if a peer has sent the evidence.
func (e *Engine) addProposalEvidence(evidence types.ProposalEvidence, second *types.Proposal) {
	stored := len(e.proposalEvidence.List())
	added, err := e.proposalEvidence.Add(evidence)
	if err != nil {
		e.fail(err)
	}
	if !added {
		return
	}

	e.log.Warn("validator equivocated", "validator", e.chain.Name(evidence.Validator), "key", evidence.Validator.Short(),
		"height", evidence.Height, "round", evidence.Round, "kind", "proposal")
	e.onNewEvidence(evidence.Validator)

	// Proposals are large: a validator must not make all nodes relay two of them at every height.
	if replaced := len(e.proposalEvidence.List()) == stored; replaced || second == nil {
		return
	}

	if first := e.proposedBlocks.get(evidence.First.Block).proposal; first != nil {
		e.options.Links.Broadcast(EncodeMessage(first))
	}
	e.options.Links.Broadcast(EncodeMessage(second))
}

// ProposalEvidence returns at most limit pairs of conflicting proposals, the newest first.
func (b *Backend) ProposalEvidence(limit int) []message.ProposalEvidence {
	var out []message.ProposalEvidence
	for _, e := range b.engine.proposalEvidence.List() {
		if len(out) < limit {
			out = append(out, message.ProposalEvidence{Name: b.Name(e.Validator), ProposalEvidence: e})
		}
	}
	return out
}

// equivocators summarizes the evidence of votes and proposals.
func (b *Backend) equivocators() []message.Equivocator {
	heights := map[types.PublicKey]uint64{}
	for _, e := range b.engine.evidencePool.Newest(equivocation.MaxStored) {
		heights[e.First.Validator] = max(heights[e.First.Validator], e.First.Height)
	}
	for _, e := range b.engine.proposalEvidence.List() {
		heights[e.Validator] = max(heights[e.Validator], e.Height)
	}

	var out []message.Equivocator
	for key, height := range heights {
		out = append(out, message.Equivocator{Name: cmp.Or(b.Name(key), key.Short()), Height: height})
	}
	slices.SortFunc(out, func(a, b message.Equivocator) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Height, b.Height))
	})

	return out
}
