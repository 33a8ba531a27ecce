package statesync

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// keepsHistory reports whether a snapshot would delete blocks of an archive. They may be the only copy.
func (c *Client) keepsHistory(head uint64) bool {
	return c.KeepBlocks == 0 && c.Store.EarliestHeight() <= head
}

// MissingBlocks returns the blocks that an archive waits for, because its connected peers have pruned them. to is 0 if
// there are none. It is safe for concurrent use.
func (c *Client) MissingBlocks() (from, to uint64) {
	head := c.strandedAt.Load()
	if head == 0 || head != c.Store.Head() {
		return 0, 0
	}
	return head + 1, c.lastPrunedHeight(head)
}

// lastPrunedHeight returns the height below the oldest block of the peers that are ahead. It returns 0 if no peer is
// ahead, or if one has the next block.
func (c *Client) lastPrunedHeight(head uint64) (last uint64) {
	for _, p := range c.Peers.Connected() {
		switch {
		case p.Height <= head || p.Earliest == 0: // it has not reported its blocks yet
		case p.Earliest <= head+1:
			return 0
		default:
			last = min(cmp.Or(last, p.Earliest), p.Earliest-1)
		}
	}
	return last
}

// awaitBlocks takes the place of a state sync on an archive. It finds out whether the node is stranded.
func (c *Client) awaitBlocks(head uint64) {
	behind, _ := c.blocksTimeout(head, c.Peers.Connected())
	waited := c.measureStall(head, behind)

	mayHaveNext := func(key types.PublicKey) bool { return c.Peers.Get(key).Earliest <= head+1 } // or is still starting
	hasWaited := waited > blocksTimeout || !slices.ContainsFunc(c.Configured, mayHaveNext)
	isStranded := hasWaited && c.lastPrunedHeight(head) > 0

	if isStranded {
		c.strandedAt.Store(head)
	}
	if isStranded || waited > announcedBlocksTimeout {
		c.logStall(archiveWaitMessage, head, "archive", true)
	}
}
