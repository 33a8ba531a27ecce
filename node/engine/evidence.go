package engine

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/chain/equivocation"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// ProposalEvidence returns at most limit pairs of conflicting proposals, the newest first.
func (b *Backend) ProposalEvidence(limit int) []message.ProposalEvidence {
	var out []message.ProposalEvidence
	for _, e := range b.engine.evidence.Proposals.List() {
		if len(out) < limit {
			out = append(out, message.ProposalEvidence{Name: b.Name(e.Validator), ProposalEvidence: e})
		}
	}
	return out
}

// equivocators summarizes the evidence of votes and proposals.
func (b *Backend) equivocators() []message.Equivocator {
	heights := map[types.PublicKey]uint64{}
	for _, e := range b.engine.evidence.Votes.Newest(equivocation.MaxStored) {
		heights[e.First.Validator] = max(heights[e.First.Validator], e.First.Height)
	}
	for _, e := range b.engine.evidence.Proposals.List() {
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

func (b *Backend) invalidProposals() (out []message.InvalidProposal) {
	for _, r := range b.engine.proposals.Rejections.List() {
		name := cmp.Or(b.Name(r.Proposer), r.Proposer.Short())
		out = append(out, message.InvalidProposal{Name: name, Height: r.Height, Reason: r.Reason})
	}

	return out
}

// auditOwnVote passes a sent vote to the audit, unless peers may have counted a conflicting one instead. The audit
// counts a missing prevote for every block.
func (e *Engine) auditOwnVote(vote *types.Vote) {
	if !e.options.Faults.HasEquivocated(vote.Height) {
		e.voteAudit.Observe(vote, e.chain.Next().Validators)
	}
}

func (b *Backend) invalidVotes() (out []message.InvalidVote) {
	for _, f := range b.engine.voteAudit.Findings() {
		name := cmp.Or(b.Name(f.Validator), f.Validator.Short())
		out = append(out, message.InvalidVote{Name: name, Height: f.Height, Reason: f.Reason})
	}

	return out
}
