// Package blockstream receives the blocks of a network for load generators.
package blockstream

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/failover"
	"github.com/posnet/posnet/internal/pause"
	"github.com/posnet/posnet/node/rpc/message"
)

const (
	// eventBuffer is the number of blocks that may wait to be processed: several seconds of the fastest network.
	eventBuffer = 4096
	// retryDelay is the pause after a failure, for each node that the next attempt can dial.
	retryDelay = 20 * time.Millisecond
)

// Dialer opens the connections of a load.
type Dialer = failover.Dialer[*client.Client, client.Options]

// Consumer processes blocks. It can follow several nodes, and then receives each block several times.
type Consumer struct {
	Height       func() uint64 // of the newest block that it has processed
	OnBlock      func(*message.Block)
	StallTimeout time.Duration
}

// Run receives blocks from one node after the other, beginning at the index first, until ctx ends.
func (to Consumer) Run(ctx context.Context, dialer *Dialer, nodes []string, first int) {
	nodes = slices.Concat(nodes[first:], nodes[:first])

	for last := ""; ctx.Err() == nil; {
		preference := failover.Preference{After: last, Block: to.Height() + 1}
		n, err := dialer.DialBest(ctx, nodes, client.Options{EventBuffer: eventBuffer}, preference)
		if err == nil {
			last = n.URL
			err = to.follow(ctx, n.Client)
			n.Client.Close()
		}
		if err != nil {
			pause.For(ctx, time.Duration(len(nodes))*retryDelay)
		}
	}
}

// follow delivers the blocks of a node until ctx ends, the connection ends, or the height stalls. It returns
// an error if it could not catch up.
func (to Consumer) follow(ctx context.Context, c *client.Client) error {
	blocks, err := c.Subscribe(ctx, message.TopicBlocks)
	if err != nil {
		return err
	}

	height := to.Height()
	for height < blocks.Height { // committed before the subscription
		page, err := c.Blocks(ctx, client.BlocksArgs{Start: int64(height)})
		if err != nil {
			return err
		}
		if len(page.Blocks) == 0 {
			return fmt.Errorf("the node has no block after height %d", height)
		}

		for i := range page.Blocks {
			to.OnBlock(&page.Blocks[i])
		}
		height = page.Next
	}

	check := time.NewTicker(to.StallTimeout)
	defer check.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case event, open := <-blocks.Events:
			if !open {
				return nil
			}
			to.OnBlock(event.Block)
		case <-check.C:
			now := to.Height()
			if now == height {
				return nil // the node may have stopped following the network
			}
			height = now
		}
	}
}
