package faults_test

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

var errFork = errors.New("two chains")

// history is the one chain that all nodes must report, across restarts. It is safe for concurrent use.
type history struct {
	mu      sync.Mutex
	reports map[uint64]hashReport // the first of each height
	blocks  map[uint64]message.Block
}

type hashReport struct {
	node string
	hash types.Hash
}

func newHistory(network types.Hash) *history {
	return &history{reports: map[uint64]hashReport{0: {"the genesis", network}}, blocks: map[uint64]message.Block{}}
}

// report returns errFork if a node has reported another hash for the height.
func (h *history) report(node string, height uint64, hash types.Hash) error {
	h.mu.Lock()
	defer h.mu.Unlock()

	first, isKnown := h.reports[height]
	if !isKnown {
		h.reports[height] = hashReport{node, hash}
	} else if first.hash != hash {
		return fmt.Errorf("%w: block %d is %s on %s, and %s on %s", errFork, height, hash.Short(), node, first.hash.Short(), first.node)
	}

	return nil
}

// read reports and returns the blocks of a node that are above one height and up to another.
func (h *history) read(ctx context.Context, node string, c *client.Client, above, upTo uint64) (blocks []message.Block, err error) {
	for above < upTo {
		page, err := c.Blocks(ctx, client.BlocksArgs{Start: int64(above), Limit: int(min(upTo-above, message.MaxBlocks))})
		if err != nil || len(page.Blocks) == 0 {
			return blocks, fmt.Errorf("%s returns no blocks above %d: %v", node, above, err)
		}

		for _, b := range page.Blocks {
			if b.Index != above+1 {
				return blocks, fmt.Errorf("%s returns block %d after block %d", node, b.Index, above)
			}
			if err := h.add(node, b); err != nil {
				return blocks, err
			}

			blocks = append(blocks, b)
			above++
		}
	}

	return blocks, nil
}

func (h *history) add(node string, b message.Block) error {
	if err := errors.Join(h.report(node, b.Index-1, b.PrevHash), h.report(node, b.Index, b.Hash)); err != nil {
		return err
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	h.blocks[b.Index] = b

	return nil
}

// block returns one that was read.
func (h *history) block(height uint64) (b message.Block, wasRead bool) {
	h.mu.Lock()
	defer h.mu.Unlock()

	b, wasRead = h.blocks[height]
	return b, wasRead
}

// height returns the greatest one that a node has reported.
func (h *history) height() (greatest uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()

	for height := range h.reports {
		greatest = max(greatest, height)
	}
	return greatest
}
