package engine

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// After a restart of all nodes, a node that lost its disk gets a snapshot although no new block was
// committed.
func TestSnapshotAtStart(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newPruningCluster(t, 45, 0, nil)
		w.restart(0, 1, 2)
		w.start(3)
		w.waitHeight(45, 3)
		w.checkSameState(0, 3)
		if oldest := w.nodes[3].firstExecutedHeight(); oldest != 45 {
			t.Errorf("its earliest block is %d: the snapshot has height 44", oldest)
		}
		w.commitBlocks(2, 0, 1, 2, 3)
	})
}

// restart stops all of these nodes before it starts the first.
func (w *testCluster) restart(nodes ...int) {
	w.t.Helper()
	for _, i := range nodes {
		w.stop(i)
	}
	for _, i := range nodes {
		w.start(i)
	}
}

// All nodes prune blocks, all are restarted, and those with half of the stake have lost their disks:
// without them no block can be committed. The other nodes can still serve a snapshot, and no
// validator equivocates.
func TestHalfOfStakeLosesDisks(t *testing.T) {
	suitetest.Long(t)

	for name, again := range map[string]func(w *testCluster){
		"at one height": func(*testCluster) {},
		"at two heights": func(w *testCluster) {
			w.stop(1)
			w.commitBlocks(1, 0, 2, 3)
		},
		"soon after a state sync": func(w *testCluster) {
			w.stop(1)
			w.nodes[1].resetDisk()
			w.start(1)
			w.waitHeight(w.nodes[0].Head(), 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newPruningCluster(t, 25, 0, nil)
				w.start(3)
				w.waitHeight(25, 3)
				w.commitUntil(45)
				again(w)
				head := w.nodes[0].Head()
				for i := range w.nodes {
					w.stop(i)
				}
				w.nodes[2].resetDisk()
				w.nodes[3].resetDisk()
				for i := range w.nodes {
					w.start(i)
				}
				w.waitHeight(head, 0, 1, 2, 3)
				for i := range w.nodes {
					if oldest := w.nodes[i].firstExecutedHeight(); oldest < 2 {
						t.Errorf("the earliest block of node %d is %d", i, oldest)
					}
				}
				w.commitBlocks(3, 0, 1, 2, 3)
				for i := range w.nodes {
					w.checkSameState(0, i)
				}
			})
		})
	}
}
