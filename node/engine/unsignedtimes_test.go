package engine

import (
	"testing"
	"time"

	"github.com/posnet/posnet/node/types"
)

// The virtual clock is the same for all nodes, so only their lists of peers keep their times apart.
func TestNodesOfferDifferentTimes(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{10, 10}, nil)
		wantDifferentTimes := func(when string) {
			t.Helper()
			advanceTime(time.Minute)

			offeredBy := map[types.Time]string{}
			for _, n := range w.nodes {
				for range 10 {
					offered, ok := n.Backend.OfferTime()
					if !ok {
						t.Fatalf("%s: %s offers no time", when, n.config.Name)
					}
					if other, isTaken := offeredBy[offered]; isTaken {
						t.Fatalf("%s: %s and %s offer %v", when, other, n.config.Name, offered)
					}
					offeredBy[offered] = n.config.Name
				}
			}
		}
		wantDifferentTimes("after the start")

		added := w.addNode()
		for _, n := range w.nodes[:added.index] {
			added.addPeer(n)
			n.addPeer(added)
			n.SetPeers(n.config.Peers)
		}
		w.start(added.index)
		wantDifferentTimes("with a new peer")
	})
}
