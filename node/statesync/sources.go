package statesync

import (
	"time"

	"github.com/posnet/posnet/node/peers"
	"github.com/posnet/posnet/node/types"
)

const (
	// blocksTimeout is how long a node that is behind looks for a peer with the missing
	// blocks before it uses a snapshot. The peers that have them may just be starting.
	blocksTimeout = 5 * time.Second
	// announcedBlocksTimeout applies if a peer announces the missing blocks.
	announcedBlocksTimeout = time.Minute
	// archiveBlocksTimeout applies to an archive without blocks, if a peer may have the missing ones. After a snapshot,
	// it would lack them forever. An archive with blocks has no timeout.
	archiveBlocksTimeout = 30 * time.Minute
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
	if c.keepsHistory(head) {
		c.awaitBlocks(head)
		return types.PublicKey{}, false
	}

	list := c.Peers.Connected()
	confirmed := c.Peers.Heights(head, validators).Confirmed
	var fallback *peers.Peer
	for i := range list {
		p := &list[(i+int(c.Self[0]))%len(list)] // nodes that start together choose different peers
		if p.Snapshot <= head || c.Clock.Now().Before(p.SnapshotRetryAt) {
			continue
		}
		if c.KeepBlocks > 0 && p.Snapshot <= confirmed && p.Snapshot-head > c.KeepBlocks {
			return p.Key, true
		}
		if fallback == nil {
			fallback = p
		}
	}
	if !c.blocksTimedOut(head, list) {
		return types.PublicKey{}, false
	}
	if fallback == nil {
		c.logStall("no peer has the next block or a snapshot, waiting for the next snapshot", head)
		return types.PublicKey{}, false
	}
	return fallback.Key, true
}

// blocksTimedOut reports whether the node has waited long enough for the next block.
func (c *Client) blocksTimedOut(head uint64, connected []peers.Peer) bool {
	behind, timeout := c.blocksTimeout(head, connected)
	waited := c.measureStall(head, behind)
	if waited > announcedBlocksTimeout && waited <= timeout {
		c.logStall(archiveWaitMessage, head, "timeout", archiveBlocksTimeout)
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

// blocksTimeout reports whether a peer announces more blocks than the node has, and how long to wait
// for the next one.
func (c *Client) blocksTimeout(head uint64, connected []peers.Peer) (behind bool, timeout time.Duration) {
	timeout = blocksTimeout
	mayHaveNext := false
	for _, p := range connected {
		hasPruned := p.Earliest > head+1
		if p.Height <= head {
			continue
		}
		mayHaveNext = mayHaveNext || !hasPruned
		switch {
		case hasPruned: // whether earlier requests failed no longer matters
			behind = true
		case p.BlocksFailedAt.IsZero():
			behind, timeout = true, announcedBlocksTimeout
		}
	}
	if c.KeepBlocks == 0 && mayHaveNext {
		timeout = archiveBlocksTimeout
	}
	return behind, timeout
}
