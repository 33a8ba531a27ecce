package backfill

import (
	"testing"

	"github.com/posnet/posnet/node/catchup/blocksync"
	"github.com/posnet/posnet/node/p2p/peers"
)

func TestOfferedBy(t *testing.T) {
	for _, c := range []struct{ floor, earliest, height, want uint64 }{
		{10, 1, 30, 10}, {10, 11, 30, 9}, {10, 19, 19, 1}, {10, 20, 30, 0}, {10, 25, 30, 0}, {10, 1, 18, 0}, {10, 0, 30, 0},
		{19, 1, 30, 1}, {20, 1, 30, 0}, {21, 1, 30, 0},
	} {
		if got := (gap{floor: c.floor, earliest: 20}).offeredBy(peers.Peer{Earliest: c.earliest, Height: c.height}); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestSpans(t *testing.T) {
	for size, want := range map[int]uint64{1000: blocksync.MaxResponseBlocks, 100 << 10: 30, 8 << 20: 1} {
		if got := spanAfter(2, 2*size); got != want {
			t.Errorf("blocks of %d bytes: got %d, want %d", size, got, want)
		}
	}

	for _, c := range []struct{ span, received, want uint64 }{{256, 1, 1}, {256, 255, 128}, {256, 0, 128}, {2, 0, 1}, {1, 0, 0}} {
		if got, ok := shorterSpan(c.span, c.received); got != c.want || ok != (c.want > 0) {
			t.Errorf("%+v: got %d, %v", c, got, ok)
		}
	}
}

func TestNextBatch(t *testing.T) {
	small := blocksync.EncodedBlock{Certificate: []byte{1}}

	for last, want := range map[int]int{1: 3, maxBatchBytes - 1: 2, maxBatchBytes: 1, maxBatchBytes + 1: 1} {
		batch, size := nextBatch([]blocksync.EncodedBlock{small, small, {Block: make([]byte, last)}})
		if len(batch) != want || size != last+want-1 {
			t.Errorf("the last block has %d bytes: got %d blocks with %d bytes", last, len(batch), size)
		}
	}
}
