package loadgen

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/nodeaccess/failover"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// eventBuffer is the number of blocks that may wait to be processed: several seconds of the fastest network.
	eventBuffer = 4096
	// retryDelay is the pause after a failure, for each node that the next attempt can dial.
	retryDelay = 20 * time.Millisecond
	// newNodeInterval is how often a stream checks whether its first node was added.
	newNodeInterval = 250 * time.Millisecond
)

// spreadStreams returns the first nodes of streams, at most one for each node.
func spreadStreams(streams, nodes int) []int {
	first := make([]int, min(streams, nodes))
	for i := range first {
		first[i] = i * nodes / len(first)
	}

	return first
}

// coverRegions replaces streams so that each region has one. A latency ends with the first stream that has the block, so
// it would otherwise depend on where the manifest lists a region. regions has that of each node that runs.
func coverRegions(streams []int, regions map[int]string) []int {
	firstOf := map[string]int{}
	for _, node := range slices.Backward(slices.Sorted(maps.Keys(regions))) {
		firstOf[regions[node]] = node
	}

	covering := slices.Sorted(maps.Values(firstOf))
	for _, node := range streams {
		if len(covering) < len(streams) && !slices.Contains(covering, node) {
			covering = append(covering, node)
		}
	}
	return covering
}

// streamBlocks receives blocks from one node after the other, until ctx ends.
func (d *driver) streamBlocks(ctx context.Context, first int) {
	for last := ""; ctx.Err() == nil; {
		nodes := d.nodes()
		if first >= len(nodes) {
			pause.For(ctx, newNodeInterval)
			continue
		}

		urls := slices.Concat(nodes[first:], nodes[:first])
		preference := failover.Preference{After: last, Block: d.height() + 1}
		n, err := d.Dialer.DialBest(ctx, urls, client.Options{EventBuffer: eventBuffer}, preference)
		if err == nil {
			last = n.URL
			err = d.follow(ctx, n.Client)
			n.Client.Close()
		}
		if err != nil {
			pause.For(ctx, time.Duration(len(urls))*retryDelay)
		}
	}
}

// follow delivers the blocks of a node until ctx ends, the connection ends, or the height stalls. It returns
// an error if it could not catch up.
func (d *driver) follow(ctx context.Context, c *client.Client) error {
	blocks, err := c.Subscribe(ctx, message.TopicBlocks)
	if err != nil {
		return err
	}

	height := d.height()
	for height < blocks.Height { // committed before the subscription
		page, err := c.Blocks(ctx, client.BlocksArgs{Start: int64(height)})
		if err != nil {
			return err
		}
		if len(page.Blocks) == 0 {
			return fmt.Errorf("the node has no block after height %d", height)
		}

		for i := range page.Blocks {
			d.onBlock(&page.Blocks[i])
		}
		height = page.Next
	}

	check := time.NewTicker(d.StallTimeout)
	defer check.Stop()

	for {
		select {
		case <-ctx.Done():
			return nil
		case event, open := <-blocks.Events:
			if !open {
				return nil
			}
			d.onBlock(event.Block)
		case <-check.C:
			now := d.height()
			if now == height {
				return nil // the node may have stopped following the network
			}
			height = now
		}
	}
}

func (d *driver) height() uint64 {
	d.Lock.Lock()
	defer d.Lock.Unlock()

	return d.Height
}

// onBlock passes the next block to the schedule. Each stream delivers it.
func (d *driver) onBlock(b *message.Block) {
	records := make([]*types.Record, len(b.Items))
	for i, item := range b.Items {
		records[i] = item.Record
	}

	d.update(func(now time.Time) {
		switch {
		case b.Index == d.Height+1:
			d.Height = b.Index
			d.Schedule.OnBlock(b.Index, records, now)
		case b.Index > d.Height: // as after state sync; other nodes can deliver the rest
			d.reportViolation(fmt.Errorf("block %d follows block %d: a node left out blocks", b.Index, d.Height))
		}
	})
}
