package engine

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/engine/peering"
	"github.com/posnet/posnet/node/health"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/store/diskspace"
)

// newClusterWithFullNodes starts a network whose last nodes have no stake.
func newClusterWithFullNodes(t *testing.T, stakes []uint64, fullNodes int) *testCluster {
	w := prepareTestCluster(t, stakes, nil)
	for range fullNodes {
		n := w.addNode()
		for _, other := range w.nodes[:n.index] {
			n.addPeer(other)
			other.addPeer(n)
		}
	}

	for i, n := range w.nodes {
		n.config.FirstStart = true
		w.start(i)
	}
	advanceTime(time.Second)
	return w
}

func (w *testCluster) expectProbes(i int, alive, ready bool, when string) {
	w.t.Helper()
	n := w.nodes[i]
	if (n.Alive() == nil) != alive || w.status(i).Ready != ready {
		w.t.Errorf("%s: node %d: liveness %v, readiness %v, want alive %v, ready %v",
			when, i, n.Alive(), n.Ready(), alive, ready)
	}
}

// gatedStore blocks all commits until its gate is closed.
type gatedStore struct {
	store.Store
	gate chan struct{}
}

func (s gatedStore) Commit(commits ...store.Commit) error {
	<-s.gate
	return s.Store.Commit(commits...)
}

func TestProbesWithHungDisk(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{1}, nil)
		gate := make(chan struct{})
		w.stop(0)
		w.nodes[0].data.Store = gatedStore{w.nodes[0].data.Store, gate}
		w.start(0)
		w.mint(0, openAccount(t, 1), 1)

		advanceTime(health.StuckUnreadyAfter - time.Second)
		w.expectProbes(0, true, true, "during a slow write")
		advanceTime(2 * time.Second)
		w.expectProbes(0, true, false, "during a hung write")
		advanceTime(health.StuckDeadAfter)
		w.expectProbes(0, false, false, "minutes later")

		close(gate)
		advanceTime(time.Second)
		w.expectProbes(0, true, true, "after the write")
	})
}

// sharedVolume is a store whose volume another program fills.
type sharedVolume struct {
	store.Store
	free atomic.Uint64
}

func (v *sharedVolume) Volume() diskspace.Volume {
	return diskspace.Volume{Size: 1 << 30, Free: v.free.Load()}
}
func (v *sharedVolume) Unit() uint64                    { return diskspace.MaxUnit }
func (v *sharedVolume) Usage() (diskspace.Usage, error) { return diskspace.Usage{}, nil }
func (v *sharedVolume) Reclaim() error                  { return nil }

func TestProbesWithFullVolume(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{1}, nil)
		n := w.nodes[0]
		volume := &sharedVolume{Store: n.data.Store}
		n.data.Store = volume
		w.start(0)

		for _, c := range []struct {
			when            string
			free            uint64
			isShort, isFull bool
		}{
			{"on a full volume", 0, true, true},
			{"on one that is almost full", 3 * diskspace.MaxUnit, true, false},
			{"with space again", 1 << 29, false, false},
		} {
			volume.free.Store(c.free)
			advanceTime(2 * spaceCheckInterval)
			w.expectProbes(0, true, !c.isFull, c.when)

			s, err := n.Status(t.Context())
			if err != nil || s.VolumeFull != c.isFull || (s.Warning != "") != c.isShort || (n.Busy() != nil) != c.isShort {
				t.Errorf("%s: full: %v, warning: %q, busy: %v, error: %v", c.when, s.VolumeFull, s.Warning, n.Busy(), err)
			}
			if s.RejectsRecords != c.isShort {
				t.Errorf("%s: rejectsRecords is %v", c.when, s.RejectsRecords)
			}
		}
	})
}

// The main loop waits for space, and a request that waited with it would keep others from reading.
func TestFullVolumeRefusesRequestsForTheMainLoop(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := prepareTestCluster(t, []uint64{1}, nil)
		n := w.nodes[0]
		n.data.Store = &sharedVolume{Store: n.data.Store}
		w.start(0)
		advanceTime(2 * spaceCheckInterval)

		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for name, request := range map[string]func() error{
			"mine":  func() error { return n.Backend.Mine(ctx, message.Mining{Height: 5, Duration: time.Minute}) },
			"enter": func() error { return n.Enter(ctx, testchain.Key("guest"), 1, 60) },
		} {
			if err := cmp.Or(request(), request()); errdefs.KindOf(err) != errdefs.Unavailable || ctx.Err() != nil {
				t.Errorf("%s: got %v", name, err)
			}
		}
	})
}

func TestProbesOfHaltedChain(t *testing.T) {
	suitetest.Long(t)

	runSynctest(t, func(t *testing.T) {
		w := newClusterWithFullNodes(t, []uint64{50, 50}, 1)
		w.commitBlocks(1, 0, 1, 2)
		w.stop(1)
		w.mint(2, openAccount(t, 1), 1)

		advanceTime(2 * health.StuckDeadAfter)
		w.expectProbes(0, true, true, "without a quorum")
		w.expectProbes(2, true, true, "without a quorum")

		w.setDisconnected(0, 2, true)
		advanceTime(2 * health.StuckDeadAfter)
		w.expectProbes(0, true, true, "as the last validator")
		w.expectProbes(2, true, false, "without peers")
		if _, _, err := w.nodes[2].Block(t.Context(), 1); err != nil {
			t.Errorf("the chain is not readable: %v", err)
		}
	})
}

func TestFullNodesBehindEachOther(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newClusterWithFullNodes(t, []uint64{1}, 2)
		w.setDisconnected(0, 2, true)
		advanceTime(2 * nodeInfoInterval)
		w.expectProbes(2, true, true, "behind another full node")
		w.commitBlocks(1, 2, 0)

		w.setDisconnected(0, 1, true)
		advanceTime(2 * nodeInfoInterval)
		for _, n := range w.nodes[1:] {
			if err := n.Ready(); !errors.Is(err, health.ErrIsolated) {
				t.Errorf("%s reaches only another full node: %v", n.config.Name, err)
			}
		}

		w.setDisconnected(0, 1, false)
		advanceTime(2 * peering.StatusInterval)
		w.expectProbes(1, true, true, "after it reconnected")
	})
}
