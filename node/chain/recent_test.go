package chain

import (
	"testing"

	"github.com/posnet/posnet/node/types"
)

// Fewer large blocks are cached, but always the newest.
func TestRecentBlocksLimit(t *testing.T) {
	c := &Chain{recent: newRecentBlocks(0)}
	size := 0
	add := func(height uint64, records int) {
		b := &types.Block{Header: types.Header{Height: height}, Records: make([]*types.Record, records)}
		c.recent.add(b, &types.Certificate{Height: height, Block: b.Header.Hash()}, size)
	}
	cached := func() (n int) {
		for _, b := range c.recent.blocks {
			if b.block != nil {
				n++
			}
		}
		return n
	}
	for height := range uint64(40) {
		add(height+1, 10)
	}
	if n := cached(); n != maxRecentBlocks {
		t.Errorf("%d small blocks are cached", n)
	}
	for height := range uint64(5) {
		add(height+41, maxRecentRecords/2-1)
	}
	if n := cached(); n != 2 {
		t.Errorf("%d large blocks are cached", n)
	}
	add(46, maxRecentRecords+1)
	if _, _, err := c.Block(46); err != nil || cached() != 1 {
		t.Errorf("%d of the largest blocks are cached, the newest: %v", cached(), err)
	}
	if records := c.RecentRecords((&types.Header{Height: 46}).Hash()); len(records) != maxRecentRecords+1 {
		t.Errorf("the newest block has %d records", len(records))
	}

	size = types.MaxBlockBytes
	for height := range uint64(5) {
		add(height+47, 2000)
	}
	if n := cached(); n != 2 {
		t.Errorf("%d blocks full of data are cached", n)
	}
}
