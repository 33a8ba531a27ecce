package rounds

import (
	"maps"

	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/types"
)

// maxDroppedPeers limits droppedMessages. Only validators, former ones and configured peers can connect.
const maxDroppedPeers = 4 * types.MaxValidators

// position is a round of a height.
type position struct {
	height uint64
	round  uint32
}

func (p position) isBefore(q position) bool {
	return p.height < q.height || (p.height == q.height && p.round < q.round)
}

// droppedMessages has the furthest position of each peer's own messages for which the trace had no place.
//
// Suppose that this node is at height 5, and bob's prevote of height 9 arrives. The node catches up, and takes part in
// height 9. It must not report that bob did not vote there. A peer that claims a far position makes its own
// messages unknown instead of missing, and the reason of its rounds names it.
type droppedMessages map[types.PublicKey]position

func (d droppedMessages) add(peer types.PublicKey, at position) {
	old, isKnown := d[peer]
	hasRoom := isKnown || len(d) < maxDroppedPeers
	if hasRoom && old.isBefore(at) {
		d[peer] = at
	}
}

// signers returns the validators that may have sent a message of a position that was dropped.
func (d droppedMessages) signers(at position, validators *types.ValidatorSet) (out consensus.Bitmap) {
	for peer, furthest := range d {
		if i, ok := validators.Find(peer); ok && !furthest.isBefore(at) {
			out.Set(i)
		}
	}

	return out
}

// prune forgets the positions up to a height.
func (d droppedMessages) prune(height uint64) {
	maps.DeleteFunc(d, func(_ types.PublicKey, at position) bool { return at.height <= height })
}
