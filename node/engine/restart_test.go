package engine

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/chain/blockmeta"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

func TestStoppedNodeCatchesUp(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(1, 0, 1, 2, 3)
		w.stop(3)
		w.commitBlocks(300, 0) // more blocks than one response contains
		w.start(3)
		w.waitHeight(301, 3)
		w.commitBlocks(1, 3, 0, 1, 2)
	})
}

// A node that stopped before its first block restarts from its disk.
func TestRestartAtGenesis(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{40, 30, 20, 10}, nil)
		advanceTime(time.Second)
		w.stop(1)
		w.start(1)
		w.commitBlocks(1, 1, 0, 2, 3)
	})
}

func TestWholeNetworkRestarts(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{40, 30, 20, 10}, nil)
		all := []int{0, 1, 2, 3}
		for round := range 40 {
			w.commitBlocks(2, 0, 1, 2, 3)
			// A further block is in progress, each time a bit further, when all nodes stop.
			w.mint(1, openAccount(t, 2), 1)
			time.Sleep(time.Duration(round) * 200 * time.Microsecond)
			for i := range w.nodes {
				w.stop(i)
			}
			w.checkNoFork()
			for i := range w.nodes {
				w.start(i)
			}
			// A block that was locked when all stopped is still decided.
			w.mint(2, openAccount(t, 3), 1)
			w.waitSettled(all...)
		}
	})
}

// All validators lock a block, then lose power before any of them has a quorum of precommits. Only
// their double-sign states contain the records of the block: they commit it.
func TestLockSurvivesPowerLoss(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(1, 0, 1, 2, 3)
		for _, n := range w.nodes {
			n.links.setDropMessage(func(_ *testNode, kind p2p.Kind, payload []byte) bool {
				vote, err := types.DecodeVote(payload)
				return kind == p2p.KindVote && err == nil && vote.Kind == types.Precommit
			})
		}
		id := w.mint(0, openAccount(t, 7), 7)
		locked := func(n *testNode) bool {
			return n.consensusStatus.Load().Height == 2 && !n.consensusStatus.Load().Locked.IsZero()
		}
		w.waitFor("all lock the block", func() bool {
			return locked(w.nodes[0]) && locked(w.nodes[1]) && locked(w.nodes[2]) && locked(w.nodes[3])
		})
		block := w.nodes[0].consensusStatus.Load().Locked
		for i := range w.nodes {
			w.stop(i)
			w.nodes[i].links.setDropMessage(nil)
		}
		for i := range w.nodes {
			w.start(i)
		}
		w.waitHeight(2, 0, 1, 2, 3)
		b, cert, err := w.nodes[3].Block(t.Context(), 2)
		if err != nil || cert.Block != block || len(b.Records) != 1 || b.Records[0].ID() != id {
			t.Errorf("another block than the locked one was decided: %+v, %v", b, err)
		}
	})
}

// All validators fail to store a block that they have precommitted. After the restart only
// their double-sign states hold it.
func TestDecidedBlockNotStored(t *testing.T) {
	for name, stakes := range map[string][]uint64{"one validator": {1}, "four validators": {25, 25, 25, 25}} {
		t.Run(name, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) {
				w := newTestCluster(t, stakes, nil)
				var all []int
				for i := range w.nodes {
					all = append(all, i)
				}
				w.commitBlocks(1, 0, all...)
				for _, i := range all {
					w.stop(i)
				}
				for i, n := range w.nodes {
					n.data.Store = &fullDiskStore{n.data.Store, 0}
					w.start(i)
				}
				r := &types.Record{Type: types.Transfer, Sender: types.Genesis, Receiver: openAccount(t, 7), Amount: 7}
				if err := w.nodes[0].Merge(t.Context(), []*types.Record{r}); err != nil && !errors.Is(err, errdefs.ErrStopping) {
					t.Fatal(err)
				}
				for _, n := range w.nodes {
					<-n.Failed()
				}
				for i, n := range w.nodes {
					w.stop(i)
					n.data.Store = n.data.Store.(*fullDiskStore).Store
				}
				for _, i := range all {
					w.start(i)
				}
				w.waitHeight(2, all...)
				if b, _, err := w.nodes[0].Block(t.Context(), 2); err != nil || len(b.Records) != 1 || b.Records[0].ID() != r.ID() {
					t.Errorf("block 2 is %+v, %v", b, err)
				}
			})
		})
	}
}

// lockAmongThree lets all validators but the last lock block 2, and stops all four. The
// last has never received the records of the block.
func (w *testCluster) lockAmongThree() {
	for i, n := range w.nodes {
		n.links.setDropMessage(func(to *testNode, kind p2p.Kind, payload []byte) bool {
			vote, err := types.DecodeVote(payload)
			precommit := kind == p2p.KindVote && err == nil && vote.Kind == types.Precommit
			records := kind == p2p.KindRecords || kind == p2p.KindRecordsResponse
			return precommit || records && to.index == 3 && i != 3
		})
	}
	w.mint(0, openAccount(w.t, 7), 7)
	locked := func(n *testNode) bool {
		return n.consensusStatus.Load().Height == 2 && !n.consensusStatus.Load().Locked.IsZero()
	}
	w.waitFor("three lock the block", func() bool { return locked(w.nodes[0]) && locked(w.nodes[1]) && locked(w.nodes[2]) })
	for i := range w.nodes {
		w.stop(i)
		w.nodes[i].links.setDropMessage(nil)
	}
}

func TestLockedBlockIsSentToPeers(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(1, 0, 1, 2, 3)
		w.lockAmongThree()
		for i := range w.nodes[1:] { // one of those who locked it stays away
			w.start(i + 1)
		}
		w.waitHeight(2, 1, 2, 3)
	})
}

// The clock check does not apply to a locked block that is proposed again.
func TestLockedBlockAfterClocksAreSetBack(t *testing.T) {
	suitetest.Long(t)

	stakes, disks := []uint64{25, 25, 25, 25}, []*store.Data{}
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, stakes, nil)
		w.commitBlocks(1, 0, 1, 2, 3)
		advanceTime(2 * testTimeout)
		w.lockAmongThree()
		for _, n := range w.nodes {
			disks = append(disks, n.data)
		}
	})
	runSynctest(t, func(t *testing.T) { // its clock starts at the same time as the first one's
		w := prepareTestCluster(t, stakes, nil)
		for i, n := range w.nodes {
			n.data = disks[i]
			n.signedMessages.messages = disks[i].SignState.(recordedSignState).messages
		}
		for i := range w.nodes[1:] {
			w.start(i + 1)
		}
		w.waitHeight(2, 1, 2, 3)
	})
}

// A node does not continue a chain from a corrupt data directory.
func TestCorruptDataDirectory(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, nil)
		w.commitBlocks(3, 0)
		w.stop(0)
		n := w.nodes[0]
		good := n.data.Store
		for name, c := range map[string]struct {
			key  []byte
			want string
		}{
			"evidence":    {append([]byte{blockmeta.KeyEvidence}, "x"...), "cannot read the stored evidence"},
			"height info": {blockmeta.BlockMetaKey(3), "height 3"},
		} {
			n.data.Store = &overlayStore{Store: good, key: c.key, value: []byte("damaged")}
			if err := n.newEngine(); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: %v", name, err)
			}
		}
		n.data.Store = good
		n.config.Builder.When = "pool.size >="
		if err := n.newEngine(); err == nil || !strings.Contains(err.Error(), "builder.when") {
			t.Errorf("a rule that does not compile: %v", err)
		}
		n.Engine = nil
	})
}
