package proposals

import (
	"slices"

	"github.com/posnet/posnet/node/types"
	"github.com/posnet/posnet/node/validation"
)

// proposedBlock is a block of the current height.
type proposedBlock struct {
	hash     types.Hash
	proposal *types.Proposal           // nil if this node has built the block
	executed *validation.ExecutedBlock // nil if the block is not executed yet, or is invalid
	forged   *types.Block              // nil unless this node has made the block invalid on an order
}

// maxProposedBlocks is the number of blocks of one height in memory, each of at most 10 MB. There is one per
// round, and rarely more than a few rounds. Older blocks are executed again if necessary.
const maxProposedBlocks = 16

// proposedBlocks contains the newest blocks of the current height, and the locked one.
type proposedBlocks struct {
	list []*proposedBlock // the oldest first
	// locked is the block that this validator precommitted last. It is never replaced: after a restart
	// no other node may have its records.
	locked types.Hash
}

// get returns a block, or an empty one if it is unknown.
func (w *proposedBlocks) get(hash types.Hash) *proposedBlock {
	for _, b := range w.list {
		if b.hash == hash {
			return b
		}
	}
	return &proposedBlock{}
}

// getOrCreate returns a block. It replaces the oldest one if the block is new.
func (w *proposedBlocks) getOrCreate(hash types.Hash) *proposedBlock {
	if known := w.get(hash); known.hash == hash {
		return known
	}
	if len(w.list) == maxProposedBlocks {
		oldest := slices.IndexFunc(w.list, func(b *proposedBlock) bool { return b.hash != w.locked })
		w.list = slices.Delete(w.list, oldest, oldest+1)
	}
	b := &proposedBlock{hash: hash}
	w.list = append(w.list, b)
	return b
}
