package signer

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// maxVoteBytes limits the size of an encoded vote.
const maxVoteBytes = 160

// Lock is a precommit for a block with the data to propose the block again after a restart.
type Lock struct {
	consensus.Lock
	Precommit *types.Vote
	Records   []byte // of the block, in the caller's encoding
}

func (l *Lock) encode() []byte {
	proposal := l.Proposal.Encode()
	e := types.NewEncoder("", 16+len(proposal)+(1+len(l.Prevotes))*(4+maxVoteBytes)+len(l.Records))
	e.Bytes(l.Precommit.Encode())
	e.Bytes(proposal)
	e.Uint32(uint32(len(l.Prevotes)))
	for _, v := range l.Prevotes {
		e.Bytes(v.Encode())
	}
	e.Bytes(l.Records)
	return e.Data()
}

func decodeLock(raw []byte) (*Lock, error) {
	d := types.NewDecoder(raw)
	var voteErr error
	l := &Lock{Precommit: readVote(d, &voteErr)}
	proposal := d.Bytes(len(raw))
	l.Prevotes = make([]*types.Vote, d.Count(4, types.MaxValidators))
	for i := range l.Prevotes {
		l.Prevotes[i] = readVote(d, &voteErr)
	}
	l.Records = d.Bytes(len(raw))
	if err := cmp.Or(d.Finish(), voteErr); err != nil {
		return nil, err
	}
	var err error
	if l.Proposal, err = types.DecodeProposal(proposal); err != nil {
		return nil, err
	}
	if p := l.Precommit; p == nil || p.Kind != types.Precommit || p.Block != l.Proposal.Block() || slices.Contains(l.Prevotes, nil) {
		return nil, errors.New("the votes are not for the proposed block")
	}
	return l, nil
}

// readVote reads an encoded vote, nil if it is empty. It keeps the first error in err.
func readVote(d *types.Decoder, err *error) *types.Vote {
	raw := d.Bytes(maxVoteBytes)
	if len(raw) == 0 {
		return nil
	}
	v, decodeErr := types.DecodeVote(raw)
	*err = cmp.Or(*err, decodeErr)
	return &v
}

// encodeVotes encodes the last prevote and the last precommit without a lock. Both can be nil. A floor
// follows only if there is one, so that older versions can read the state of a validator that skips no rounds.
func encodeVotes(prevote, precommit *types.Vote, floor Floor) []byte {
	e := types.NewEncoder("", 2*(4+maxVoteBytes))
	for _, v := range []*types.Vote{prevote, precommit} {
		if v == nil {
			e.Bytes(nil)
		} else {
			e.Bytes(v.Encode())
		}
	}

	if floor != (Floor{}) {
		e.Uint64(floor.Height)
		e.Uint32(floor.Round)
	}
	return e.Data()
}

func decodeVotes(raw []byte) (prevote, precommit *types.Vote, floor Floor, err error) {
	d := types.NewDecoder(raw)
	prevote, precommit = readVote(d, &err), readVote(d, &err)
	if err == nil && (prevote != nil && prevote.Kind != types.Prevote || precommit != nil && precommit.Kind != types.Precommit) {
		err = errors.New("a vote has the wrong kind")
	}

	if len(raw) > len(encodeVotes(prevote, precommit, Floor{})) {
		floor = Floor{Height: d.Uint64(), Round: d.Uint32()}
		if floor.Height == 0 {
			err = cmp.Or(err, errors.New("the floor has no height"))
		}
	}
	return prevote, precommit, floor, cmp.Or(d.Finish(), err)
}

func (s *Signer) load() error {
	for value, decode := range map[store.SignValue]func(raw []byte) error{
		store.LastProposal: func(raw []byte) (err error) { s.proposal, err = types.DecodeProposal(raw); return err },
		store.LastVotes: func(raw []byte) (err error) {
			s.prevote, s.precommit, s.floor, err = decodeVotes(raw)
			return err
		},
		store.LastLock: func(raw []byte) (err error) { s.lock, err = decodeLock(raw); return err },
	} {
		raw, err := s.state.Load(value)
		if err == nil && len(raw) > 0 {
			err = decode(raw)
		}
		if err != nil {
			return fmt.Errorf("%v: %w", value, err)
		}
	}
	return nil
}

// Restored returns the stored messages of this height for the consensus core after a restart: the
// lock with its justification, then the last messages.
func (s *Signer) Restored() []types.SignedMessage {
	var messages []types.SignedMessage
	if lock := s.Lock(); lock != nil {
		messages = append(messages, lock.Precommit, lock.Proposal) // in this order: without the precommit the core drops a proposal of a high round
		for _, v := range lock.Prevotes {
			messages = append(messages, v)
		}
	}
	if s.proposal != nil && s.proposal.Height == s.height {
		messages = append(messages, s.proposal)
	}
	for _, v := range []*types.Vote{s.prevote, s.precommit} {
		if v != nil && v.Height == s.height {
			messages = append(messages, v)
		}
	}
	return messages
}
