package chain

import (
	"sync"

	"github.com/posnet/posnet/node/types"
)

// maxRecentBlocks is how many of the newest blocks are cached decoded: all subscribers
// request each block when it is committed. maxRecentRecords limits the records in them,
// which take about 5 MB, and maxRecentBytes their encoded size, which only records with
// data reach first. The newest block is always cached.
const (
	maxRecentBlocks  = 16
	maxRecentRecords = 8_000
	maxRecentBytes   = 2 * types.MaxBlockBytes
)

// recentBlocks caches the newest blocks and announces new ones.
type recentBlocks struct {
	mu     sync.Mutex
	height uint64
	blocks [maxRecentBlocks]recentBlock
	next   chan struct{} // closed when there is another block
}

type recentBlock struct {
	block       *types.Block
	certificate *types.Certificate
	size        int // encoded
}

func newRecentBlocks(height uint64) *recentBlocks {
	return &recentBlocks{height: height, next: make(chan struct{})}
}

func (r *recentBlocks) add(b *types.Block, certificate *types.Certificate, size int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.height = b.Header.Height
	r.blocks[r.height%maxRecentBlocks] = recentBlock{b, certificate, size}
	r.evict()
	r.announce()
}

// reset continues from a height whose block is not here.
func (r *recentBlocks) reset(height uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.height, r.blocks = height, [maxRecentBlocks]recentBlock{}
	r.announce()
}

func (r *recentBlocks) announce() {
	close(r.next)
	r.next = make(chan struct{})
}

// evict removes the oldest blocks that exceed maxRecentRecords or maxRecentBytes.
func (r *recentBlocks) evict() {
	var records, size int
	for age := range uint64(maxRecentBlocks) {
		b := &r.blocks[(r.height-age)%maxRecentBlocks]
		if b.block == nil {
			continue
		}

		records += len(b.block.Records)
		size += b.size
		if (records > maxRecentRecords || size > maxRecentBytes) && age > 0 {
			*b = recentBlock{}
		}
	}
}

func (r *recentBlocks) get(height uint64) recentBlock {
	r.mu.Lock()
	defer r.mu.Unlock()
	if b := r.blocks[height%maxRecentBlocks]; b.block != nil && b.block.Header.Height == height {
		return b
	}
	return recentBlock{}
}

// Height returns the height of the newest block that readers see, 0 for genesis, and a
// channel that is closed when there is another block, newer or backfilled.
func (c *Chain) Height() (uint64, <-chan struct{}) {
	c.recent.mu.Lock()
	defer c.recent.mu.Unlock()
	return c.recent.height, c.recent.next
}

// Block returns a committed block and its certificate, from memory if it is recent.
func (c *Chain) Block(height uint64) (*types.Block, *types.Certificate, error) {
	if b := c.recent.get(height); b.block != nil {
		return b.block, b.certificate, nil
	}
	return c.History.Block(height)
}

// RecentRecords returns the records of one of the newest blocks, or nil.
func (c *Chain) RecentRecords(block types.Hash) []*types.Record {
	c.recent.mu.Lock()
	defer c.recent.mu.Unlock()
	for _, b := range c.recent.blocks {
		if b.block != nil && b.certificate.Block == block {
			return b.block.Records
		}
	}
	return nil
}
