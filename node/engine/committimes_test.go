package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// A node reports the commit times of the blocks that it has decided, and no others.
func TestCommitTimes(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{40, 30, 20, 10}, nil)
		w.commitBlocks(1, 0, 0, 1, 2, 3)
		w.stop(3)
		w.commitBlocks(5, 0, 0, 1, 2)
		end := message.Timestamp(types.TimeOf(time.Now()))

		advanceTime(time.Second)
		w.start(3)
		w.waitHeight(6, 3)

		decided, _ := w.nodes[0].Winners(t.Context(), 5, 5)
		synced, _ := w.nodes[3].Winners(t.Context(), 5, 5)
		if len(decided) != 5 || len(synced) != 5 {
			t.Fatalf("the winners are %+v and %+v", decided, synced)
		}
		for i, d := range decided {
			if d.CommitTime < d.Time || d.CommitTime > end || synced[i].CommitTime != 0 {
				t.Errorf("the block is %+v, and after block sync %+v", d, synced[i])
			}
		}
	})
}

func TestOldCommitTimesAreForgotten(t *testing.T) {
	var c commitTimes
	c.add(1, 10)
	c.add(1+maxCommitTimes, 20)

	if old, newer := c.get(1), c.get(1+maxCommitTimes); old != 0 || newer != 20 {
		t.Errorf("got %d and %d, want 0 and 20", old, newer)
	}
}
