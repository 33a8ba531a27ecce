package duties

import (
	"cmp"
	"errors"
	"slices"

	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

var errInvalidEvidence = errors.New("a record is not valid evidence")

// pendingEvidence is the stored evidence that waits for a block.
type pendingEvidence struct {
	*Config
	records []*types.Record // one per validator
}

func (p *pendingEvidence) exists() bool { return len(p.records) > 0 }

func (p *pendingEvidence) startHeight() {
	if p.exists() {
		p.refresh()
	}
}

// refresh selects the stored evidence that no block contains yet. The ledger knows what it has punished, so
// the stores need no marks. Of each validator it takes the oldest offense, which reaches the most unbondings.
func (p *pendingEvidence) refresh() {
	stored := p.Evidence.DoubleSigns()
	slices.SortStableFunc(stored, func(a, b *types.DoubleSign) int { return cmp.Compare(a.Height, b.Height) })

	p.records = nil
	for _, s := range stored {
		if !p.accuses(s.Validator) && p.isPunishable(s) {
			r := &types.Record{Type: types.Equivocation, DoubleSign: s}
			p.records = append(p.records, r.Finalize())
		}
	}
}

func (p *pendingEvidence) accuses(validator types.PublicKey) bool {
	return slices.ContainsFunc(p.records, func(r *types.Record) bool {
		return r.DoubleSign.Validator == validator
	})
}

// isPunishable reports whether the next block can contain evidence, or else the block after it.
func (p *pendingEvidence) isPunishable(s *types.DoubleSign) bool {
	state := p.Chain.State().Staking()
	if next := p.Chain.Next(); s.Height == next.Height+1 {
		v, _ := state.Validator(s.Validator)
		_, votes := next.NextValidators.Find(s.Validator)
		return votes && v.BannedAt == 0
	}

	return state.CheckEvidence(s.Validator, s.Height) == nil
}

// onStored is called when evidence against a validator is on disk.
func (p *pendingEvidence) onStored(validator types.PublicKey) {
	if p.accuses(validator) {
		return
	}

	p.refresh()
	p.broadcast()
	p.Reevaluate()
}

// broadcast sends the evidence that waits for a block. This node may never propose one.
func (p *pendingEvidence) broadcast() {
	for records := range slices.Chunk(p.records, maxBlockEvidence) {
		p.Links.Broadcast(p2p.KindEvidence, types.EncodeRecords(records))
	}
}

func (p *pendingEvidence) receive(payload []byte) error {
	records, err := types.DecodeRecords(payload)
	if err != nil {
		return err
	}

	for _, r := range records {
		if r.Type != types.Equivocation || !r.DoubleSign.Valid(p.Network) {
			return errInvalidEvidence
		}

		p.Enqueue(func() { p.store(r.DoubleSign) })
	}

	return nil
}

// store stores the verified evidence of a peer. It ignores what the ledger would reject: anyone can sign
// twice with a key of their own.
func (p *pendingEvidence) store(s *types.DoubleSign) {
	if !p.accuses(s.Validator) && p.isPunishable(s) {
		p.Evidence.AddDoubleSign(s)
	}
}
