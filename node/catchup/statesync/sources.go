package statesync

import (
	"time"

	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

const archiveWaitMessage = "waiting for a peer with the next block, because this node keeps all blocks"

// stall is how long the chain has not grown although the node is behind.
type stall struct {
	head   uint64
	since  time.Time // zero if the node is not behind
	logged bool
}

// choosePeer returns a peer to request a snapshot from, if the node needs one: because it would
// prune the blocks up to the snapshot anyway, or because it cannot get the missing blocks.
// The announcement of a single peer is no reason, since it may be false.
func (c *Client) choosePeer(head uint64, validators *types.ValidatorSet) (types.PublicKey, bool) {
	local := c.localChain(head)
	if local.keepsHistory() {
		c.awaitBlocks(local)
		return types.PublicKey{}, false
	}

	connected := c.Peers.Connected()
	sources := local.sources(connected, int(c.Self[0]), c.Clock.Now())

	confirmed := c.Peers.Heights(head, validators).Confirmed
	for _, p := range sources {
		if local.wouldPrune(p.Snapshot, confirmed) {
			return p.Key, true
		}
	}

	if !c.blocksTimedOut(local, connected) {
		return types.PublicKey{}, false
	}
	if len(sources) == 0 {
		c.logStall("no peer has the next block or a snapshot, waiting for the next snapshot", head)
		return types.PublicKey{}, false
	}
	return sources[0].Key, true
}

func (c *Client) localChain(head uint64) localChain {
	return localChain{earliest: c.Store.EarliestHeight(), head: head, keepBlocks: c.KeepBlocks}
}

// blocksTimedOut reports whether the node has waited long enough for the next block.
func (c *Client) blocksTimedOut(local localChain, connected []peers.Peer) bool {
	behind, timeout := local.blocksTimeout(connected)
	waited := c.measureStall(local.head, behind)
	if waited > announcedBlocksTimeout && waited <= timeout {
		c.logStall(archiveWaitMessage, local.head, "timeout", archiveBlocksTimeout)
	}
	return waited > timeout
}

// measureStall returns how long the node has been behind without getting a block.
func (c *Client) measureStall(head uint64, behind bool) time.Duration {
	if !behind {
		c.stall = stall{}
		return 0
	}

	if c.stall.since.IsZero() || c.stall.head != head {
		c.stall = stall{head: head, since: c.Clock.Now()}
	}
	return c.Clock.Now().Sub(c.stall.since)
}

// logStall logs once per stall why the chain does not grow.
func (c *Client) logStall(message string, head uint64, args ...any) {
	if !c.stall.logged {
		c.stall.logged = true
		c.Logger.Warn(message, append(args, "missing", head+1)...)
	}
}
