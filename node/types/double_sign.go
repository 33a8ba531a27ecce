package types

import (
	"bytes"
	"cmp"
	"math"
	"slices"
)

// DoubleSign is evidence of equivocation in the form that blocks contain: two conflicting votes or
// proposals of one validator.
type DoubleSign struct {
	Validator PublicKey `json:"validator"`
	Kind      string    `json:"kind"` // "prevote", "precommit" or "proposal"
	Height    uint64    `json:"height"`
	Round     uint32    `json:"round"`

	// First and Second are in ascending order of block, then of valid round, so that all observers
	// make the same record. ValidRound is NoRound for votes.
	First  ProposalSignature `json:"first"`
	Second ProposalSignature `json:"second"`
}

const kindProposal = "proposal"

// doubleSignKinds has the kinds by their number in the encoding, which for votes is their VoteKind.
var doubleSignKinds = []string{1: Prevote.String(), 2: Precommit.String(), 3: kindProposal}

// DoubleSign converts the evidence to the form that blocks contain.
func (v *Evidence) DoubleSign() *DoubleSign {
	s := DoubleSign{
		Validator: v.First.Validator,
		Kind:      v.First.Kind.String(),
		Height:    v.First.Height,
		Round:     v.First.Round,
		First:     ProposalSignature{ValidRound: NoRound, Block: v.First.Block, Signature: v.First.Signature},
		Second:    ProposalSignature{ValidRound: NoRound, Block: v.Second.Block, Signature: v.Second.Signature},
	}

	return s.sorted()
}

// DoubleSign converts the evidence to the form that blocks contain.
func (e *ProposalEvidence) DoubleSign() *DoubleSign {
	s := DoubleSign{
		Validator: e.Validator,
		Kind:      kindProposal,
		Height:    e.Height,
		Round:     e.Round,
		First:     e.First,
		Second:    e.Second,
	}

	return s.sorted()
}

func (s *DoubleSign) sorted() *DoubleSign {
	if s.order() > 0 {
		s.First, s.Second = s.Second, s.First
	}

	return s
}

// order compares the signed content of First with that of Second.
func (s *DoubleSign) order() int {
	return cmp.Or(
		bytes.Compare(s.First.Block[:], s.Second.Block[:]),
		cmp.Compare(s.First.ValidRound, s.Second.ValidRound),
	)
}

// Valid reports whether the messages conflict, and the validator signed both for this network.
func (s *DoubleSign) Valid(network Hash) bool {
	return s.check() == nil && s.verify(network, s.First) && s.verify(network, s.Second)
}

func (s *DoubleSign) verify(network Hash, m ProposalSignature) bool {
	if s.Kind == kindProposal {
		return m.Verify(network, s.Validator, s.Height, s.Round)
	}

	signed := VoteSignBytes(network, VoteKind(s.kindNumber()), s.Height, s.Round, m.Block)
	return VerifySignature(s.Validator, signed, m.Signature)
}

// kindNumber returns 0 for an unknown kind.
func (s *DoubleSign) kindNumber() uint8 { return uint8(max(0, slices.Index(doubleSignKinds, s.Kind))) }

// check checks everything but the signatures. The error is a *FieldError.
func (s *DoubleSign) check() error {
	const name = "doubleSign"

	switch {
	case s == nil:
		return fieldError(name, "is missing")
	case s.kindNumber() == 0:
		return fieldError(name, "has kind %q: it must be prevote, precommit or proposal", truncate(s.Kind))
	case s.order() >= 0:
		return fieldError(name, "must have two different messages, in ascending order of block and valid round")
	}

	// A vote does not sign a valid round. If it could vary, one vote would conflict with itself.
	highest := NoRound
	if s.Kind == kindProposal {
		highest = math.MaxUint32
	}
	for _, round := range []int64{s.First.ValidRound, s.Second.ValidRound} {
		if round < NoRound || round > highest {
			return fieldError(name, "has valid round %d: in a %s it must be -1 to %d", round, s.Kind, highest)
		}
	}

	return nil
}

func (e *Encoder) doubleSign(s *DoubleSign) {
	if s == nil {
		s = &DoubleSign{} // DecodeRecord rejects it
	}

	e.Fixed(s.Validator[:])
	e.Uint8(s.kindNumber())
	e.Uint64(s.Height)
	e.Uint32(s.Round)

	for _, m := range []*ProposalSignature{&s.First, &s.Second} {
		e.Uint64(uint64(m.ValidRound))
		e.Fixed(m.Block[:])
		e.Fixed(m.Signature[:])
	}
}

func (d *Decoder) doubleSign() *DoubleSign {
	s := &DoubleSign{}
	d.Fixed(s.Validator[:])
	if kind := int(d.Uint8()); kind < len(doubleSignKinds) {
		s.Kind = doubleSignKinds[kind]
	}
	s.Height = d.Uint64()
	s.Round = d.Uint32()

	for _, m := range []*ProposalSignature{&s.First, &s.Second} {
		m.ValidRound = int64(d.Uint64())
		d.Fixed(m.Block[:])
		d.Fixed(m.Signature[:])
	}

	return s
}
