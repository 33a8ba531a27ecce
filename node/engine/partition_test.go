package engine

import (
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/p2p"
	"github.com/posnet/posnet/node/types"
)

// Two halves of a partitioned network halt, and continue when they are connected again.
func TestPartitionIntoHalves(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.commitBlocks(3, 0, 1, 2, 3)
		w.setPartitioned([]int{0, 1}, []int{2, 3}, true)
		for i := range w.nodes {
			w.mint(i, openAccount(t, i+1), 1) // the same at the same instant would be one record
		}
		advanceTime(time.Minute)
		for i, n := range w.nodes {
			if n.Head() > 4 { // a block that was under way may have come through
				t.Errorf("node %d is at height %d", i, n.Head())
			}
			if s := w.status(i); !s.Ready || s.OnlineStake != 50 {
				t.Errorf("node %d: ready %v, %d of stake online: a chain that stands still does not make it unready", i, s.Ready, s.OnlineStake)
			}
		}
		w.setPartitioned([]int{0, 1}, []int{2, 3}, false)
		began := time.Now()
		w.waitFor("all four mints are in blocks", func() bool {
			var sum uint64
			for i := range w.nodes {
				b, err := w.nodes[3].Balance(t.Context(), openAccount(t, i+1))
				if err != nil {
					t.Fatal(err)
				}
				sum += b.Balance
			}
			return sum == 3+4
		})
		if took := time.Since(began); took > 20*time.Second {
			t.Errorf("it took %v to continue", took)
		}
		w.waitSettled(0, 1, 2, 3)
	})
}

// An isolated node catches up with a chain that is far ahead.
func TestOneNodeIsPartitioned(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		w.setPartitioned([]int{3}, []int{0, 1, 2}, true)
		w.commitBlocks(30, 0, 1, 2)
		w.mint(3, openAccount(t, 2), 1)
		w.setPartitioned([]int{3}, []int{0, 1, 2}, false)
		w.waitHeight(30, 3)
		w.waitFor("what waited with it is in a block", func() bool {
			b, err := w.nodes[0].Balance(t.Context(), openAccount(t, 2))
			return err == nil && b.Balance == 1
		})
	})
}

// TestChaos stops, starts and disconnects nodes and drops messages at random. No two nodes commit
// different blocks, and afterwards the chain continues.
func TestChaos(t *testing.T) {
	suitetest.Long(t)

	for _, seed := range suitetest.SeedsFrom(t, suitetest.Seed(t), 12, 12) {
		suitetest.RunSeed(t, seed, func(t *testing.T) {
			runSynctest(t, func(t *testing.T) { runChaos(t, rand.New(rand.NewPCG(seed, 1))) })
		})
	}
}

func runChaos(t *testing.T, rng *rand.Rand) {
	w := newTestCluster(t, []uint64{40, 30, 20, 10}, nil)
	var mu sync.Mutex // the links ask from many goroutines
	losses := rand.New(rand.NewPCG(rng.Uint64(), 2))
	chance := func(n int) bool {
		mu.Lock()
		defer mu.Unlock()
		return losses.IntN(100) < n
	}
	for range 60 {
		i, k := rng.IntN(4), rng.IntN(4)
		up := w.nodes[i].handler.Load() != nil
		switch rng.IntN(9) {
		case 8: // the lightest loses its disk; where the chain stands still for longer than it watches, it may contradict itself
			w.expectEvidence = true
			w.stop(3)
			w.loseDisk(3)
			w.start(3)
		case 0:
			w.stop(i)
		case 1:
			if !up {
				w.start(i)
			}
		case 2:
			if i != k {
				w.setDisconnected(i, k, true)
			}
		case 3:
			if i != k {
				w.setDisconnected(i, k, false)
			}
		case 4:
			percent := rng.IntN(40)
			w.nodes[i].links.setDropMessage(func(*testNode, p2p.Kind, []byte) bool { return chance(percent) })
		case 5:
			w.nodes[i].links.setDropMessage(nil)
		default:
			if up { // a node that is behind may refuse it
				_ = w.nodes[i].Merge(t.Context(), []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1)})
			}
		}
		time.Sleep(time.Duration(rng.IntN(1000)) * time.Millisecond)
	}
	for i, n := range w.nodes {
		n.links.setDropMessage(nil)
		for k := range i {
			w.setDisconnected(i, k, false)
		}
		if n.handler.Load() == nil {
			w.start(i)
		}
	}
	advanceTime(10 * time.Second)
	head := w.waitSettled(0, 1, 2, 3)
	w.commitBlocks(2, 0, 1, 2, 3)
	if now := w.waitSettled(0, 1, 2, 3); now < head+2 {
		t.Errorf("the chain is at height %d, and was at %d", now, head)
	}
}

// Requests return when nodes stop under load.
func TestCloseUnderLoad(t *testing.T) {
	runSynctest(t, func(t *testing.T) {
		w := newTestCluster(t, []uint64{25, 25, 25, 25}, nil)
		stop := make(chan struct{})
		var clients sync.WaitGroup
		for i := range 20 {
			clients.Go(func() {
				for n := 0; ; n++ {
					select {
					case <-stop:
						return
					case <-time.After(time.Duration(n%3) * 100 * time.Microsecond):
					}
					_ = w.nodes[i%4].Merge(t.Context(), []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1)})
					_ = w.nodes[i%4].WaitBlock(t.Context(), uint64(n))
				}
			})
		}
		w.waitHeight(20, 0, 1, 2, 3)
		for i := range w.nodes {
			w.stop(i)
		}
		close(stop)
		clients.Wait()
		for i, n := range w.nodes {
			if err := n.Merge(t.Context(), []*types.Record{openTransfer(types.Genesis, openAccount(t, 1), 1)}); err == nil {
				t.Errorf("node %d takes records though it is closed", i)
			}
			if err := n.Enter(t.Context(), testKey("late"), 1, 1); err == nil {
				t.Errorf("node %d takes guests though it is closed", i)
			}
			n.Leave(testKey("late").Public())
			n.LinkDown(w.nodes[0].key())
		}
	})
}
