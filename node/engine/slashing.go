package engine

import (
	"cmp"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/internal/equivocation"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

var errInvalidEvidence = errors.New("a record is not valid evidence")

// refreshEvidence selects the stored evidence that no block contains yet. The ledger knows what it has punished, so
// the stores need no marks. Of each validator it takes the oldest offense, which reaches the most unbondings.
func (e *Engine) refreshEvidence() {
	var stored []*types.DoubleSign
	for _, evidence := range e.evidencePool.Newest(equivocation.MaxStored) {
		stored = append(stored, evidence.DoubleSign())
	}
	for _, evidence := range e.proposalEvidence.List() {
		stored = append(stored, evidence.DoubleSign())
	}
	slices.SortStableFunc(stored, func(a, b *types.DoubleSign) int { return cmp.Compare(a.Height, b.Height) })

	e.staking.evidence = nil
	for _, s := range stored {
		if !e.hasEvidenceAgainst(s.Validator) && e.isPunishable(s) {
			r := &types.Record{Type: types.Equivocation, DoubleSign: s}
			e.staking.evidence = append(e.staking.evidence, r.Finalize())
		}
	}
}

func (e *Engine) hasEvidenceAgainst(validator types.PublicKey) bool {
	return slices.ContainsFunc(e.staking.evidence, func(r *types.Record) bool {
		return r.DoubleSign.Validator == validator
	})
}

// isPunishable reports whether the next block can contain evidence, or else the block after it.
func (e *Engine) isPunishable(s *types.DoubleSign) bool {
	state := e.chain.State().Staking()
	if next := e.chain.Next(); s.Height == next.Height+1 {
		v, _ := state.Validator(s.Validator)
		_, votes := next.NextValidators.Find(s.Validator)
		return votes && v.BannedAt == 0
	}

	return state.CheckEvidence(s.Validator, s.Height) == nil
}

// onNewEvidence is called when evidence against a validator is on disk.
func (e *Engine) onNewEvidence(validator types.PublicKey) {
	if e.staking == nil || e.hasEvidenceAgainst(validator) {
		return
	}

	e.refreshEvidence()
	e.broadcastEvidence()
	e.ruleDue = true
}

// broadcastEvidence sends the evidence that waits for a block. This node may never propose one.
func (e *Engine) broadcastEvidence() {
	for records := range slices.Chunk(e.staking.evidence, maxBlockEvidence) {
		e.options.Links.Broadcast(p2p.KindEvidence, types.EncodeRecords(records))
	}
}

func (e *Engine) receiveEvidence(payload []byte) error {
	records, err := types.DecodeRecords(payload)
	if err != nil {
		return err
	}

	for _, r := range records {
		if r.Type != types.Equivocation || !r.DoubleSign.Valid(e.network) {
			return errInvalidEvidence
		}

		e.enqueueCall(func() { e.storeEvidence(r.DoubleSign) })
	}

	return nil
}

// storeEvidence stores the verified evidence of a peer. It ignores what the ledger would reject: anyone can sign
// twice with a key of their own.
func (e *Engine) storeEvidence(s *types.DoubleSign) {
	if e.hasEvidenceAgainst(s.Validator) || !e.isPunishable(s) {
		return
	}

	var kind types.VoteKind
	if isVote := kind.UnmarshalText([]byte(s.Kind)) == nil; !isVote {
		e.addProposalEvidence(types.ProposalEvidence{
			Validator: s.Validator, Height: s.Height, Round: s.Round, First: s.First, Second: s.Second,
		}, nil)
		return
	}

	vote := func(m types.ProposalSignature) types.Vote {
		return types.Vote{
			Kind: kind, Height: s.Height, Round: s.Round, Block: m.Block,
			Validator: s.Validator, Signature: m.Signature,
		}
	}
	e.addEvidence(types.Evidence{First: vote(s.First), Second: vote(s.Second)})
}
