package consensus

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// Bitmap is a set of validators by their index in the validator set. It has a fixed size, so that
// each set has exactly one encoding.
type Bitmap [(types.MaxValidators + 7) / 8]byte

// Set adds the validator at index, which must be less than types.MaxValidators.
func (b *Bitmap) Set(index int) { b[index/8] |= 1 << (index % 8) }

// Has reports whether the validator at index is in the set.
func (b *Bitmap) Has(index int) bool { return b[index/8]>>(index%8)&1 == 1 }

// RoundStatus describes what a node has of the current height, so that peers can send what is
// missing. It is not signed, because a false status affects only the messages that its sender
// receives, and when its sender is reported as silent.
type RoundStatus struct {
	Height       uint64
	Round        uint32
	Proposal     types.Hash // block proposed in the round, or zero without a proposal
	Passed       bool       // whether the node has the pass of the round
	Prevotes     Bitmap     // prevotes of the round that the node has
	Precommits   Bitmap     // precommits of the round that the node has
	Candidates   Bitmap     // announcements that the node has
	MissingBlock types.Hash // block with a quorum of prevotes and without a proposal, or zero
	// Missing prevotes that justify a proposal with a valid round (proof of lock):
	POLRound    int64      // valid round, or types.NoRound
	POLBlock    types.Hash // proposed block
	POLPrevotes Bitmap     // prevotes for that block that the node has
}

// roundStatusBytes is the size of an encoded RoundStatus.
const roundStatusBytes = 8 + 4 + 1 + 8 + 3*len(types.Hash{}) + 4*len(Bitmap{})

// Encode returns the canonical encoding: all fields in order, with big-endian integers. It has a fixed
// size.
func (s *RoundStatus) Encode() []byte {
	var passed uint8
	if s.Passed {
		passed = 1
	}

	e := types.NewEncoder("", roundStatusBytes)
	e.Uint64(s.Height)
	e.Uint32(s.Round)
	e.Fixed(s.Proposal[:])
	e.Uint8(passed)
	e.Fixed(s.Prevotes[:])
	e.Fixed(s.Precommits[:])
	e.Fixed(s.Candidates[:])
	e.Fixed(s.MissingBlock[:])
	e.Uint64(uint64(s.POLRound))
	e.Fixed(s.POLBlock[:])
	e.Fixed(s.POLPrevotes[:])

	return e.Data()
}

// DecodeRoundStatus decodes and validates the output of Encode.
func DecodeRoundStatus(raw []byte) (s RoundStatus, err error) {
	if len(raw) != roundStatusBytes {
		return s, fmt.Errorf("round status has %d bytes: it must have %d", len(raw), roundStatusBytes)
	}

	d := types.NewDecoder(raw)
	s.Height = d.Uint64()
	s.Round = d.Uint32()
	d.Fixed(s.Proposal[:])
	passed := d.Uint8()
	s.Passed = passed == 1
	d.Fixed(s.Prevotes[:])
	d.Fixed(s.Precommits[:])
	d.Fixed(s.Candidates[:])
	d.Fixed(s.MissingBlock[:])
	s.POLRound = int64(d.Uint64())
	d.Fixed(s.POLBlock[:])
	d.Fixed(s.POLPrevotes[:])

	if passed > 1 {
		return s, errors.New("round status: passed must be 0 or 1")
	}
	return s, s.check()
}

func (s *RoundStatus) check() error {
	if s.POLRound < types.NoRound || s.POLRound >= 1<<32 {
		return fmt.Errorf("round status: POL round is %d: it must be -1 or a round", s.POLRound)
	}
	for _, b := range [...]*Bitmap{&s.Prevotes, &s.Precommits, &s.Candidates, &s.POLPrevotes} {
		for i := types.MaxValidators; i < 8*len(b); i++ {
			if b.Has(i) {
				return fmt.Errorf("round status: a bitmap contains validator %d: there are at most %d", i, types.MaxValidators)
			}
		}
	}
	return nil
}
