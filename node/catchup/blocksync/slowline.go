package blocksync

// On a slow line, a response takes longer than any timeout of the client, and each further request costs another copy of the
// blocks. So the client waits where it can, but never for a single peer: that one could send its bytes slowly on purpose.

import "github.com/posnet/posnet/node/types"

// isResponding reports whether a peer owes a response, and is sending it or a message that was queued before it.
func (c *Client) isResponding(peer types.PublicKey) bool {
	_, owes := c.expected.Load(peer)
	return owes && c.Line.IsSending(peer)
}

// awaitsHonestResponse reports whether so many peers are responding that one of them will deliver.
func (c *Client) awaitsHonestResponse() bool { return c.Line.HasHonest(c.isResponding) }

// awaitsConsensus reports whether the proposal or the records of the next block may still be on their way. They are far
// smaller than the block, because the pool has most of its records.
func (c *Client) awaitsConsensus(source types.PublicKey) bool {
	next, now := c.Chain.Height()+1, c.Clock.Now()
	if c.Peers.Get(source).Height >= next+smallGap {
		return false
	}

	if c.awaitedHeight != next {
		c.awaitedHeight, c.awaitedSince = next, now
	}
	return now.Sub(c.awaitedSince) < c.Line.BlockDelay()
}
