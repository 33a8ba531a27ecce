package statesync

import "github.com/posnet/posnet/node/p2p/peers"

// MissingBlocks returns the blocks that an archive waits for, because its connected peers have pruned them. to is 0 if
// there are none. It is safe for concurrent use.
func (c *Client) MissingBlocks() (from, to uint64) {
	head := c.strandedAt.Load()
	if head == 0 || head != c.Store.Head() {
		return 0, 0
	}
	return head + 1, c.localChain(head).lastPrunedHeight(c.Peers.Connected())
}

// awaitBlocks takes the place of a state sync on an archive. It finds out whether the node is stranded.
func (c *Client) awaitBlocks(local localChain) {
	connected := c.Peers.Connected()
	behind, _ := local.blocksTimeout(connected)
	waited := c.measureStall(local.head, behind)

	var configured []peers.Peer
	for _, key := range c.Configured {
		configured = append(configured, c.Peers.Get(key))
	}

	isStranded := local.isStranded(connected, configured, waited)
	if isStranded {
		c.strandedAt.Store(local.head)
	}
	if isStranded || waited > announcedBlocksTimeout {
		c.logStall(archiveWaitMessage, local.head, "archive", true)
	}
}
