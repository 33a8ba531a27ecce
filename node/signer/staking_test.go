package signer

import (
	"bytes"
	"errors"
	"testing"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestPrecommitDecided(t *testing.T) {
	decided := &types.Certificate{Height: 5, Round: 1, Block: types.Hash{1}}

	for name, c := range map[string]struct {
		earlier unsignedVote
		height  uint64
		want    error
	}{
		"after a prevote":           {nilVote(types.Prevote, 5, 1), 6, nil},
		"after an earlier lock":     {precommit(testProposal(5, 0, "a"), 0), 6, nil},
		"after a nil precommit":     {nilVote(types.Precommit, 5, 1), 6, ErrRefused},
		"after another precommit":   {precommit(testProposal(5, 1, "a"), 1), 6, ErrRefused},
		"after a later round":       {nilVote(types.Prevote, 5, 2), 6, ErrRefused},
		"before the block is final": {nilVote(types.Prevote, 5, 1), 5, ErrRefused},
	} {
		t.Run(name, func(t *testing.T) {
			state := store.NewMemory().SignState
			mustVote(t, newSigner(t, state, 5), c.earlier)

			v, err := newSigner(t, state, c.height).PrecommitDecided(decided)
			if !errors.Is(err, c.want) {
				t.Fatalf("the error is %v, want %v", err, c.want)
			}
			if err != nil {
				return
			}
			if v.Block != decided.Block || !types.VerifySignature(v.Validator, v.SignBytes(testNetwork), v.Signature) {
				t.Errorf("the precommit is %+v", v)
			}

			// The data directory loses the block.
			_, err = signVote(newSigner(t, state, 5), nilVote(types.Precommit, 5, 1), nil)
			if !errors.Is(err, ErrRefused) {
				t.Errorf("a conflicting precommit after a restart: %v", err)
			}
		})
	}
}

func TestFloorOutlastsVotesAndRestarts(t *testing.T) {
	state := store.NewMemory().SignState
	if err := newSigner(t, state, 5).SetFloor(Floor{Height: 6, Round: 3}); err != nil {
		t.Fatal(err)
	}

	for height := uint64(5); height <= 6; height++ {
		s := newSigner(t, state, height)
		_, voteErr := signVote(s, nilVote(types.Prevote, height, 2), nil)
		_, proposalErr := signProposal(s, testProposal(height, 0, "a"))
		_, lateErr := newSigner(t, state, height+1).PrecommitDecided(&types.Certificate{Height: height})

		for _, err := range []error{voteErr, proposalErr, lateErr} {
			if !errors.Is(err, ErrRefused) {
				t.Errorf("below the floor at height %d: %v", height, err)
			}
		}
		mustVote(t, s, nilVote(types.Prevote, height, 3))
	}

	mustVote(t, newSigner(t, state, 7), nilVote(types.Prevote, 7, 0))
}

// The first releases cannot read a double-sign state with a floor.
func TestExpiredFloorIsNotStored(t *testing.T) {
	s := &Signer{state: store.NewMemoryDisk().Open().SignState, height: 5}
	if err := s.SetFloor(Floor{Height: 5, Round: 2}); err != nil {
		t.Fatal(err)
	}

	s.Advance(6)
	if err := s.saveVotes(nil, nil); err != nil {
		t.Fatal(err)
	}

	stored, err := s.state.Load(store.LastVotes)
	if want := encodeVotes(nil, nil, Floor{}); err != nil || !bytes.Equal(stored, want) {
		t.Errorf("the stored votes are %x, want %x: %v", stored, want, err)
	}
}
