package client

import (
	"sync/atomic"

	"github.com/posnet/posnet/node/rpc/message"
)

// HeightTracker provides monotonic reads across nodes. Clients that share one record the highest
// height in their responses and events. They send it with Balance, Record, Proof, Block, Blocks and
// Winners, and the node waits until it has that block. If that takes more than some seconds, it
// responds with status 503 and the caller can try another node.
//
// The zero value is ready to use. It is safe for concurrent use.
type HeightTracker struct{ height atomic.Uint64 }

// Height returns the highest height seen, or 0.
func (h *HeightTracker) Height() uint64 { return h.height.Load() }

// Observe records a height learned from another source.
func (h *HeightTracker) Observe(height uint64) {
	for {
		known := h.height.Load()
		if height <= known || h.height.CompareAndSwap(known, height) {
			return
		}
	}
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
		c.heightTracker.Observe(height)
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
