package index

import (
	"testing"

	"github.com/posnet/posnet/node/store"
)

func TestIsSegmentPruned(t *testing.T) {
	for name, tt := range map[string]struct {
		last, earliest uint64
		want           bool
	}{
		"the chain has all blocks":  {0, 1, false},
		"the first block is pruned": {1, 2, true},
		"its last block remains":    {6, 6, false},
		"its last block is pruned":  {6, 7, true},
	} {
		if got := isSegmentPruned(tt.last, tt.earliest); got != tt.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestSegmentIsDeletedWithItsLastBlock(t *testing.T) {
	f := newFixture(t, store.NewMemory().Store)
	f.segmentBlocks = 2
	for range 8 {
		f.commit()
	}

	for pruned, want := range []int{4, 4, 3, 3, 2} {
		f.catchUp()
		segments, err := f.db.MetaRange([]byte(segmentPrefix), nil, 10)
		if err != nil || len(segments) != want {
			t.Errorf("without %d blocks: got %d segments and %v, want %d", pruned, len(segments), err, want)
		}

		f.pruneBlock()
	}
}
