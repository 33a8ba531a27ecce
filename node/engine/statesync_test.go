package engine

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/p2p/peers"
	"github.com/posnet/posnet/node/types"
)

// startWithScriptedPeer replaces node 2 by a script, and starts node 3. At first, node 3 is connected
// only to the script.
func (w *testCluster) startWithScriptedPeer(s *scriptedPeer) {
	w.t.Helper()
	w.stop(2)
	w.runScript(2, s)
	w.setPartitioned([]int{3}, []int{0, 1}, true)
	w.start(3)
	advanceTime(6 * time.Second)
	w.setPartitioned([]int{3}, []int{0, 1}, false)
}

// A peer that announces a snapshot does not keep a node from fetching blocks of other peers, even if
// it reconnects often.
func TestOfferDoesNotPreventBlockSync(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newPruningCluster(t, 45, 0, map[int]uint64{0: 0, 1: 0, 2: 0})
		w.startWithScriptedPeer(&scriptedPeer{onLinkUp: announce(peers.Status{Height: 45, Earliest: 45, Snapshot: types.MaxHeight})})
		start := time.Now()
		for range 10 {
			w.setDisconnected(3, 2, true)
			w.setDisconnected(3, 2, false)
			advanceTime(time.Second)
		}
		w.waitHeight(45, 3)
		if took := time.Since(start); took > 15*time.Second {
			t.Errorf("block sync took %v", took)
		}
		w.checkSameState(0, 3)
	})
}

// A node that keeps all blocks waits for a slow peer, and for one that is not connected.
func TestArchiveNodeWaitsForBlocks(t *testing.T) {
	suitetest.Long(t)

	for name, away := range map[string]bool{"slow": false, "not connected": true} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newPruningCluster(t, 5, 0, map[int]uint64{2: 0, 3: 0})
				w.start(3)
				w.waitHeight(5, 3)
				w.commitBlocks(3, 0, 1, 2, 3)
				w.stop(3)
				w.commitUntil(45)
				slow := !away
				w.nodes[2].links.setDropMessage(func(to *testNode, kind p2p.Kind, _ []byte) bool {
					return slow && to == w.nodes[3] && kind == p2p.KindBlocksResponse
				})
				w.setDisconnected(3, 2, away)
				w.start(3)
				advanceTime(archiveBlocksTimeout + time.Minute)
				n := w.nodes[3]
				if n.Head() != 8 || n.log.count("waiting for a peer with the next block, because this node keeps all blocks") == 0 {
					t.Errorf("it has height %d, or does not log the reason", n.Head())
				}
				slow = false
				w.setDisconnected(3, 2, false)
				w.waitHeight(45, 3)
				if oldest := n.EarliestHeight(); oldest != 1 {
					t.Errorf("its earliest block is %d", oldest)
				}
			})
		})
	}
}

// An archive whose next block no peer has keeps its blocks and says so, until the user applies one of the remedies.
func TestStrandedArchive(t *testing.T) {
	suitetest.Long(t)

	for name, test := range map[string]struct {
		remedy       func(*testCluster)
		executedFrom uint64
	}{
		"a peer returns": {func(w *testCluster) { w.setDisconnected(3, 2, false) }, 1},
		"archive is off": {func(w *testCluster) { w.stop(3); w.nodes[3].config.Storage.KeepBlocks = testKeepBlocks; w.start(3) }, 41},
		"it is wiped":    {func(w *testCluster) { w.stop(3); w.nodes[3].resetDisk(); w.start(3) }, 41},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newPruningCluster(t, 5, 0, map[int]uint64{2: 0, 3: 0})
				w.start(3)
				w.waitHeight(5, 3)
				w.stop(3)
				w.commitUntil(45)
				w.setDisconnected(3, 2, true)
				w.start(3)
				advanceTime(8 * time.Second)

				s, err := w.nodes[3].Status(t.Context())
				if err != nil || !s.Archive.IsStranded() || !strings.Contains(s.NotReadyReason, "lacks blocks 6 to 25") {
					t.Fatalf("the archive is %+v, and not ready because %q: %v", s.Archive, s.NotReadyReason, err)
				}

				test.remedy(w)
				w.waitHeight(45, 3)
				w.checkSameState(0, 3)
				if s, err = w.nodes[3].Status(t.Context()); err != nil || s.Archive.IsStranded() || s.FirstExecutedHeight() != test.executedFrom {
					t.Errorf("the archive is %+v, and has executed the blocks from %d: %v", s.Archive, s.FirstExecutedHeight(), err)
				}
			})
		})
	}
}
