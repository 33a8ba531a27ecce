package proposals

import (
	"testing"

	"github.com/posnet/posnet/node/types"
)

// Only the newest blocks of a height and the locked one are cached.
func TestProposedBlocksLimit(t *testing.T) {
	w := proposedBlocks{locked: types.Hash{1}}
	for i := range 3 * maxProposedBlocks {
		w.getOrCreate(types.Hash{1, byte(i)}).proposal = &types.Proposal{Round: uint32(i)}
	}
	if len(w.list) != maxProposedBlocks || w.get(w.locked).proposal == nil || w.get(types.Hash{1, 1}).proposal != nil {
		t.Errorf("%d blocks are kept", len(w.list))
	}
	if last := w.get(types.Hash{1, 3*maxProposedBlocks - 1}); last.proposal == nil || last.proposal.Round != 3*maxProposedBlocks-1 {
		t.Error("the newest is not kept")
	}
}
