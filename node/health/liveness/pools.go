package liveness

import (
	"slices"

	"github.com/posnet/posnet/node/rpc/message"
)

// IsCutOff reports whether a node says that a fault keeps the blocks from it.
func IsCutOff(s *message.Status) bool {
	if s.Halt == nil {
		return false
	}

	isDropped := func(l message.LinkFault) bool { return l.Disconnected || l.Cut }
	return s.Halt.Reason == message.HaltCutOff || slices.ContainsFunc(faultyLinks(s), isDropped)
}

// GetsNoBlocks reports whether the chain can grow without a node noticing. Its pool then keeps the records that the others
// commit. A node that only rejects new records still gets blocks.
func GetsNoBlocks(s *message.Status) bool { return IsCutOff(s) || StaysBehind(s) }

// PendingRecords returns how many records wait for a block: those of the largest pool.
//
// A node that gets no blocks keeps the records that the others have committed. So its pool does not count if another node
// has more blocks. Otherwise no node has committed them, as when the only node is full.
func PendingRecords(statuses []*message.Status) (records int) {
	var height uint64
	for _, s := range statuses {
		height = max(height, s.Height)
	}

	for _, s := range statuses {
		if isStale := GetsNoBlocks(s) && s.Height < height; !isStale {
			records = max(records, s.PoolSize+s.PoolQueued)
		}
	}
	return records
}
