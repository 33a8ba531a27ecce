package engine

import (
	"testing"

	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
)

// The limit in bytes leaves only the newest block, and the last change of the validators before it. A new node can
// still use state sync, although the chain stands still.
func TestStateSyncFromNodesAtTheirLimit(t *testing.T) {
	for _, height := range []uint64{13, 14} { // a commit replaces only every second snapshot
		runSynctest(t, func(t *testing.T) {
			w := prepareTestCluster(t, []uint64{25, 25, 25, 10}, func(g *genesis.Genesis, configs []*config.Config) {
				withSlowRule("pool.size >= 1")(g, configs)
				g.ProtocolVersion = 3
				for _, c := range configs {
					c.Storage = config.Storage{KeepBlocks: config.MinKeepBlocks, MaxBytes: 1}
				}
			})
			for i := range 3 {
				w.startFirst(i)
			}
			advanceTime(2 * votingDelay)
			w.commitUntil(height)

			w.start(3)
			w.waitHeight(height, 3)
			w.checkSameState(0, 3)

			if changes, err := w.nodes[3].ValidatorSetChanges(t.Context(), 1, 10); err != nil || len(changes) != 1 {
				t.Errorf("the new node has %d of the two changes, want the last: %v", len(changes), err)
			}
		})
	}
}
