package backfill

import (
	"time"

	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/p2p/peers"
)

const (
	// A peer that fails gets its next request after minRetryDelay. The delay doubles with each failure in a row, at most
	// maxDoublings times. A silent peer then costs one requestTimeout in 80 seconds.
	minRetryDelay = 5 * time.Second
	maxDoublings  = 4

	// spanPercent is the part of a response that the wanted blocks should fill. Older blocks can be larger than expected.
	spanPercent = 75
	// maxBatchBytes limits one write, for which a commit may have to wait. It also limits one step to 5,500 signatures.
	maxBatchBytes = 512 << 10
)

// gap is the blocks that a node lacks and should keep: from the floor to below its earliest one.
type gap struct{ floor, earliest uint64 }

func (g gap) isEmpty() bool { return g.earliest <= g.floor }

// offeredBy returns how many of the blocks a peer offers. They count only if it has the newest one.
func (g gap) offeredBy(p peers.Peer) uint64 {
	hasReported := p.Earliest > 0
	hasNewest := p.Earliest < g.earliest && g.earliest <= p.Height+1
	if g.isEmpty() || !hasReported || !hasNewest {
		return 0
	}
	return g.earliest - max(g.floor, p.Earliest)
}

// A request names only its first height, and the peer sends as many blocks as fit. But verification begins with the last
// wanted block, so a response that ends before that one is useless. The span is the number of wanted blocks. For example,
// with blocks of 100 KiB and the earliest height 1000, the span is 30: the node asks for 970, and gets 970 to 1009.

// spanAfter returns the span for blocks like those of a batch.
func spanAfter(blocks, size int) uint64 {
	fitting := blocksync.MaxResponseBytes / 100 * spanPercent * blocks / size
	return uint64(min(max(fitting, 1), blocksync.MaxResponseBlocks))
}

// shorterSpan returns the next span after a response that had too few blocks: they were large, or the peer has just pruned
// the first. It at least halves the span, so that a faulty peer runs out of attempts.
func shorterSpan(span, received uint64) (shorter uint64, ok bool) {
	shorter = span / 2
	if received > 0 {
		shorter = min(shorter, received)
	}
	return shorter, shorter > 0
}

// nextBatch returns the last of some blocks that are stored together, and their size. It takes at least one.
func nextBatch(blocks []blocksync.EncodedBlock) (batch []blocksync.EncodedBlock, size int) {
	first := len(blocks) - 1
	size = blocks[first].Size()
	for first > 0 && size+blocks[first-1].Size() <= maxBatchBytes {
		first--
		size += blocks[first].Size()
	}
	return blocks[first:], size
}

func retryDelay(earlierFailures int) time.Duration {
	return minRetryDelay << min(earlierFailures, maxDoublings)
}
