package engine

import (
	"encoding/binary"
	"time"

	"github.com/posnet/posnet/node/p2p"
)

// Limits of the sync packages that tests of whole networks rely on.
const (
	votingDelay          = 300 * time.Millisecond // from the first reports of a quorum to the first vote
	blockRequestTimeout  = 3 * time.Second
	blockRetryDelay      = 5 * time.Second        // for a peer that did not deliver blocks
	smallGapDelay        = 100 * time.Millisecond // before a node requests only one or two blocks
	maxResponseBlocks    = 256
	minSnapshotAge       = time.Minute
	archiveBlocksTimeout = 30 * time.Minute // before an empty archive uses a snapshot
)

// isChunk reports whether a message contains a chunk of a snapshot, at index first or above.
func isChunk(kind p2p.Kind, payload []byte, first uint64) bool {
	return kind == p2p.KindSnapshotResponse && payload[0] == 3 && binary.BigEndian.Uint64(payload[9:]) >= first
}
