package poll

import (
	"context"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxReferenceBlocks is the number of nodes that are compared at their own height per poll, because they are too far
// behind to have recent blocks in common with the others.
const maxReferenceBlocks = 8

// newBlocks returns the number of blocks up to a height that were not confirmed at the last poll.
func (p *Poller) newBlocks(height uint64) uint64 { return height - min(height, p.confirmedHeight) }

// fetchWinners requests the newest winners of a node that has reported a height.
func (p *Poller) fetchWinners(ctx context.Context, c Client, height uint64) ([]message.Winner, error) {
	count := uint64(v1alpha1.MaxWinners)
	if p.network.Trusted {
		count = min(max(count, p.newBlocks(height)), message.MaxWinners)
	}

	winners, err := c.WinnersUpTo(ctx, 0, int(count))

	// Blocks that were committed between the two responses belong to the next poll.
	return slices.DeleteFunc(winners, func(w message.Winner) bool { return w.Height > height }), err
}

// findOldestBlock returns the OldestBlock of a node that has sent a new status. That takes one request for each process,
// and another one when backfill has reached the first block. After a failure, the next poll tries again.
func (n *Node) findOldestBlock(ctx context.Context, c Client, status *message.Status, newest []message.Winner) *message.Winner {
	height := max(status.EarliestHeight, 1)
	if status.Height < height {
		return nil
	}

	if known := n.OldestBlock; known != nil && n.Status.StartedAt == status.StartedAt {
		if hasBackfilled := height == 1 && known.Height > 1; !hasBackfilled {
			return known
		}
	}

	isOldest := func(w message.Winner) bool { return w.Height == height }
	winners := newest
	if !slices.ContainsFunc(winners, isOldest) {
		var err error
		if winners, err = c.WinnersUpTo(ctx, height, 1); err != nil {
			return nil // the node may just have pruned it
		}
	}

	if i := slices.IndexFunc(winners, isOldest); i >= 0 {
		return new(winners[i])
	}
	return nil
}

// fetchReferenceBlocks requests the head's blocks at the heights of nodes that are far behind, so that their chains
// can be compared.
func (p *Poller) fetchReferenceBlocks(ctx context.Context, c Client) {
	head := p.head
	head.Blocks = map[uint64]types.Hash{}

	for _, n := range p.nodes {
		height := n.knownHeight()
		if height == 0 || len(head.Blocks) == maxReferenceBlocks {
			continue
		}
		if hasCommonBlock := height+uint64(len(head.Winners)) > head.Status.Height; hasCommonBlock {
			continue
		}

		winners, err := c.WinnersUpTo(ctx, height, 1)
		if err != nil {
			continue // the head may have pruned this block
		}
		for _, w := range winners {
			head.Blocks[w.Height] = w.Hash
		}
	}
}
