package voteaudit

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

type roundVotes struct{ prevotes, precommits voteTable }

func (r *roundVotes) of(kind types.VoteKind) *voteTable {
	if kind == types.Prevote {
		return &r.prevotes
	}
	return &r.precommits
}

// voteTable maps the index of a validator to the block of its vote, which is zero for nil. Nearly all votes are for the same
// block, so it stores each block once.
type voteTable struct {
	blocks []types.Hash
	votes  [types.MaxValidators]struct {
		isCast bool
		block  uint8 // index in blocks
	}
}

func (t *voteTable) get(validator int) (block types.Hash, ok bool) {
	if vote := t.votes[validator]; vote.isCast {
		return t.blocks[vote.block], true
	}
	return types.Hash{}, false
}

// set requires a validator without a vote, so that there are never more blocks than validators.
func (t *voteTable) set(validator int, block types.Hash) {
	index := slices.Index(t.blocks, block)
	if index < 0 {
		index = len(t.blocks)
		t.blocks = append(t.blocks, block)
	}

	t.votes[validator].isCast = true
	t.votes[validator].block = uint8(index)
}

// all yields the votes in the order of their validators.
func (t *voteTable) all(yield func(validator int, block types.Hash) bool) {
	for validator, vote := range &t.votes {
		if vote.isCast && !yield(validator, t.blocks[vote.block]) {
			return
		}
	}
}
