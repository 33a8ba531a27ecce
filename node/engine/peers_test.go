package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/engine/peering"
)

// No round waits for a validator that has never been connected.
func TestValidatorWithoutLinkIsSkipped(t *testing.T) {
	for name, prepare := range map[string]func(w *testCluster){
		"down when a node starts": func(w *testCluster) {
			w.stop(3)
			w.stop(1)
			w.start(1)
		},
		"joins without a node": func(w *testCluster) {
			advanceTime(2 * peering.LinkGracePeriod)
			w.changeStake(0, w.addNode().index, 40)
			w.waitHeight(2, 0, 1, 2)
		},
	} {
		runSynctest(t, func(t *testing.T) {
			w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
			w.commitBlocks(1, 0, 1, 2, 3)
			prepare(w)
			advanceTime(peering.LinkGracePeriod)

			for range 30 {
				start := time.Now()
				w.commitBlocks(1, 0, 1, 2)
				if took := time.Since(start); took >= time.Duration(w.nodes[0].config.Consensus.ProposeTimeout) {
					t.Fatalf("%s: block %d took %v of virtual time", name, w.nodes[0].Head(), took)
				}
			}
		})
	}
}
