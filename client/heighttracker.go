package client

import (
	"sync"

	"github.com/posnet/posnet/node/rpc/message"
)

// HeightTracker provides monotonic reads across nodes. Clients that share one record the highest
// height in their responses and events. They send it with Balance, Record, Proof, Block, Blocks and
// Winners, and the node waits until it has that block. If that takes more than some seconds, it
// responds with status 503 and the caller can try another node.
//
// After a revert to a checkpoint, the height can be gone: use a new tracker. A Network notices that by itself.
//
// The zero value is ready to use. It is safe for concurrent use.
type HeightTracker struct {
	mu      sync.Mutex
	height  uint64
	reverts uint32 // of the history to which the height belongs
}

// Height returns the highest height seen, or 0.
func (h *HeightTracker) Height() uint64 {
	h.mu.Lock()
	defer h.mu.Unlock()

	return h.height
}

// Observe records a height learned from another source.
func (h *HeightTracker) Observe(height uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.height = max(h.height, height)
}

// observeAfter is like Observe for a height that was seen after a number of reverts. A late response of an abandoned
// history has no effect.
func (h *HeightTracker) observeAfter(reverts uint32, height uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()

	if reverts == h.reverts {
		h.height = max(h.height, height)
	}
}

// observeReverts takes in the number that a node reports, and returns the greatest one so far. A lower one does
// not undo a revert that another response has shown.
func (h *HeightTracker) observeReverts(reported uint32) uint32 {
	h.mu.Lock()
	defer h.mu.Unlock()

	if reported > h.reverts {
		h.reverts = reported
		h.height = 0
	}
	return h.reverts
}

// minHeightArgs makes the node wait for a height before a read.
type minHeightArgs struct {
	MinHeight uint64 `json:"minHeight,omitempty"`
}

func (c *Client) minHeightArgs() minHeightArgs {
	if c.heightTracker == nil {
		return minHeightArgs{}
	}
	return minHeightArgs{c.heightTracker.Height()}
}

func (c *Client) observeHeight(height uint64) {
	if c.heightTracker != nil {
		c.heightTracker.observeAfter(c.reverts.Load(), height)
	}
}

// observeEvent records an event's height.
func (c *Client) observeEvent(e *message.Event) {
	switch {
	case e.Block != nil:
		c.observeHeight(e.Block.Index)
	case e.Winner != nil:
		c.observeHeight(e.Winner.Height)
	case e.Records != nil:
		c.observeHeight(e.Records.Height)
	case e.Events != nil:
		c.observeHeight(e.Events.Height)
	}
}
