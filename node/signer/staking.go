package signer

import (
	"fmt"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// Floor replaces a lost double-sign state: up to Height, the validator may have signed in the rounds below Round.
type Floor struct {
	Height uint64
	Round  uint32
}

func (f Floor) forbids(at position) bool { return at.height <= f.Height && at.round < f.Round }

// Floor returns the floor, which is zero if there is none at the current height.
func (s *Signer) Floor() Floor {
	if s.floor.Height < s.height {
		return Floor{}
	}

	return s.floor
}

// SetFloor stores a floor. The signer refuses all messages below it, also after a restart.
func (s *Signer) SetFloor(f Floor) error {
	s.floor = f
	return s.saveVotes(s.prevote, s.precommit)
}

// HasReached reports whether the validator has signed in this round of the current height, or later.
func (s *Signer) HasReached(round uint32) bool {
	return !s.lastPosition().before(position{height: s.height, round: round})
}

// PrecommitOfHead returns the validator's last precommit for a block at the height of the newest synced one.
func (s *Signer) PrecommitOfHead() (_ *types.Vote, exists bool) {
	isOfHead := func(v *types.Vote) bool { return v != nil && v.Height+1 == s.height && !v.Block.IsZero() }

	switch {
	case isOfHead(s.precommit): // from PrecommitDecided, so it is later than a lock
		return s.precommit, true
	case s.lock != nil && isOfHead(s.lock.Precommit):
		return s.lock.Precommit, true
	}
	return nil, false
}

// PrecommitDecided signs the precommit that the certificate of the newest synced block lacks, which shows that
// the validator is online. It refuses if the validator has precommitted in that round or has signed in a later one.
//
// The precommit needs no lock: the block is final and on disk.
func (s *Signer) PrecommitDecided(c *types.Certificate) (*types.Vote, error) {
	v := &types.Vote{Kind: types.Precommit, Height: c.Height, Round: c.Round, Block: c.Block, Validator: s.key.Public()}

	at := positionOf(v)
	if at.height+1 != s.height || !s.lastPosition().before(at) || s.floor.forbids(at) {
		return nil, fmt.Errorf("%w a late %v", ErrRefused, at)
	}

	v.Signature = s.key.Sign(v.SignBytes(s.network))
	if err := s.saveVotes(s.prevote, v); err != nil {
		return nil, err
	}

	return v, nil
}

// saveVotes stores the last votes, and the floor until it expires. The votes then forbid all that it did.
func (s *Signer) saveVotes(prevote, precommit *types.Vote) error {
	if err := s.save(store.LastVotes, encodeVotes(prevote, precommit, s.Floor())); err != nil {
		return err
	}

	s.prevote = prevote
	s.precommit = precommit
	return nil
}
