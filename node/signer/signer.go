// Package signer signs the messages of one validator and protects it from
// double signing. Two different votes or proposals of one height, round and step
// are proof of equivocation, and enough of them fork the chain.
//
// Invariants:
//   - Nothing is returned before it is on disk. What a caller sends, a restart
//     remembers.
//   - A Signer signs at one height only, the one above the newest synced block. So
//     an older block can never be needed to justify a newer vote. The exception is
//     PrecommitDecided, for that newest block itself.
//   - Within a height it never goes back: to an earlier round, or to an earlier step
//     of a round (proposal, prevote, precommit). For the step signed last it returns
//     the stored message or refuses.
//   - A precommit for a block is stored in one write with everything that is needed to
//     propose the block again after a restart. A precommit for nil is stored elsewhere,
//     and never replaces it.
//
// The state on disk is therefore bounded: earlier messages are never needed again.
package signer

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/posnet/posnet/internal/basics/failpoint"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// ErrRefused is in the error for a message that could contradict an earlier one.
// Any other error is the disk's: the validator must not sign anything after it.
var ErrRefused = errors.New("refused to sign")

// Key is a validator's signing key.
type Key interface {
	Public() types.PublicKey
	Sign(message []byte) types.Signature
}

// Signer signs messages and maintains the double-sign state. It is not safe for concurrent use.
type Signer struct {
	key     Key
	network types.Hash
	state   store.SignState
	height  uint64 // the only height at which it signs
	floor   Floor

	// The last message of each kind, or nil. It can be of another height.
	proposal  *types.Proposal
	prevote   *types.Vote
	precommit *types.Vote // for nil, or for a block that was already final
	lock      *Lock       // with the precommit for a block
}

// New loads the double-sign state. height is the one after the newest synced block.
func New(key Key, network types.Hash, state store.SignState, height uint64) (*Signer, error) {
	s := &Signer{key: key, network: network, state: state, height: height}
	if err := s.load(); err != nil {
		return nil, fmt.Errorf("double-sign state: %w", err)
	}
	return s, nil
}

// Advance starts a height after the previous block is synced.
func (s *Signer) Advance(height uint64) { s.height = height }

// Lock returns the last precommit for a block at this height with its justification, or nil.
func (s *Signer) Lock() *Lock {
	if s.lock == nil || s.lock.Precommit.Height != s.height {
		return nil
	}
	return s.lock
}

// HighestSignedHeight returns the height of the last signed message, or 0 if there is none.
func (s *Signer) HighestSignedHeight() uint64 { return s.lastPosition().height }

// position is a height, round and step: where a validator signs once.
type position struct {
	height uint64
	round  uint32
	step   step
}

type step uint8

const (
	stepProposal step = iota + 1
	stepPrevote
	stepPrecommit
)

func (s step) String() string { return [...]string{"", "proposal", "prevote", "precommit"}[s] }

func (p position) before(q position) bool {
	return cmp.Or(cmp.Compare(p.height, q.height), cmp.Compare(p.round, q.round), cmp.Compare(p.step, q.step)) < 0
}

func (p position) String() string {
	return fmt.Sprintf("%v at height %d round %d", p.step, p.height, p.round)
}

func positionOf(v *types.Vote) position {
	if v.Kind == types.Prevote {
		return position{v.Height, v.Round, stepPrevote}
	}
	return position{v.Height, v.Round, stepPrecommit}
}

// votes returns the last votes.
func (s *Signer) votes() []*types.Vote {
	var list []*types.Vote
	if s.prevote != nil {
		list = append(list, s.prevote)
	}
	if s.precommit != nil {
		list = append(list, s.precommit)
	}
	if s.lock != nil {
		list = append(list, s.lock.Precommit)
	}
	return list
}

// lastPosition returns the position of the last message.
func (s *Signer) lastPosition() (last position) {
	if p := s.proposal; p != nil {
		last = position{p.Height, p.Round, stepProposal}
	}
	for _, v := range s.votes() {
		if at := positionOf(v); last.before(at) {
			last = at
		}
	}
	return last
}

// check rejects positions at which a message may have been signed and is no longer stored.
func (s *Signer) check(at position) error {
	if at.height != s.height {
		return fmt.Errorf("%w a %v: the current height is %d", ErrRefused, at, s.height)
	}
	if s.floor.forbids(at) {
		return fmt.Errorf("%w a %v: the double-sign state of that round was lost", ErrRefused, at)
	}
	if last := s.lastPosition(); at.before(last) {
		return fmt.Errorf("%w a %v after a %v", ErrRefused, at, last)
	}
	return nil
}

// Sign signs a message in place. If the same vote or proposal was signed before, it returns the stored
// one. A precommit for a block needs its lock. records is the content of that block in the caller's
// encoding, which Lock returns after a restart.
//
// A candidate and a pass are not stored, because no message can conflict with them.
func (s *Signer) Sign(m types.SignedMessage, lock *consensus.Lock, records []byte) (types.SignedMessage, error) {
	switch m := m.(type) {
	case *types.Vote:
		return s.vote(m, lock, records)
	case *types.Proposal:
		return s.propose(m)
	case *types.Candidate:
		m.Validator, m.Signature = s.key.Public(), s.key.Sign(m.SignBytes(s.network))
	case *types.Pass:
		m.Validator, m.Signature = s.key.Public(), s.key.Sign(m.SignBytes(s.network))
	}
	return m, nil
}

func (s *Signer) vote(v *types.Vote, justification *consensus.Lock, records []byte) (types.SignedMessage, error) {
	at := positionOf(v)
	if err := s.check(at); err != nil {
		return nil, err
	}
	for _, signed := range s.votes() {
		if positionOf(signed) != at {
			continue
		}
		if signed.Block != v.Block {
			return nil, fmt.Errorf("%w a %v for %s after one for %s", ErrRefused, at, v.Block.Short(), signed.Block.Short())
		}
		return signed, nil
	}
	locks := v.Kind == types.Precommit && !v.Block.IsZero()
	if locks != (justification != nil) {
		return nil, fmt.Errorf("%w a %v: a precommit for a block needs a lock, and nothing else has one", ErrRefused, at)
	}
	v.Validator, v.Signature = s.key.Public(), s.key.Sign(v.SignBytes(s.network))
	if locks {
		lock := &Lock{Lock: *justification, Precommit: v, Records: records}
		if err := s.save(store.LastLock, lock.encode()); err != nil {
			return nil, err
		}
		s.lock = lock
		return v, nil
	}
	prevote, precommit := v, s.precommit
	if v.Kind == types.Precommit {
		prevote, precommit = s.prevote, v
	}
	if err := s.saveVotes(prevote, precommit); err != nil {
		return nil, err
	}
	return v, nil
}

func (s *Signer) propose(p *types.Proposal) (types.SignedMessage, error) {
	at := position{p.Height, p.Round, stepProposal}
	if err := s.check(at); err != nil {
		return nil, err
	}
	if signed := s.proposal; signed != nil && signed.Height == p.Height && signed.Round == p.Round {
		if signed.Block() != p.Block() || signed.ValidRound != p.ValidRound {
			return nil, fmt.Errorf("%w another %v", ErrRefused, at)
		}
		return signed, nil
	}
	p.Validator = s.key.Public()
	p.Signature = s.key.Sign(p.SignBytes(s.network))
	if err := s.save(store.LastProposal, p.Encode()); err != nil {
		return nil, err
	}
	s.proposal = p
	return p, nil
}

func (s *Signer) save(value store.SignValue, data []byte) error {
	failpoint.Hit(failpoint.Sign)
	if err := s.state.Save(value, data); err != nil {
		return fmt.Errorf("double-sign state: %w", err)
	}
	failpoint.Hit(failpoint.Signed)
	return nil
}
