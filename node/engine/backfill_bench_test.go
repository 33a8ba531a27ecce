package engine

import (
	"fmt"
	"runtime"
	runtimemetrics "runtime/metrics"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// BenchmarkBackfill lets a node fetch one chain twice: by block sync, and then by backfill. Both nodes have disks, and the
// chain gets a record every 50 ms. Run it with -benchtime=1x.
func BenchmarkBackfill(b *testing.B) {
	for _, c := range []struct{ blocks, records int }{{10_000, 1}, {100_000, 1}, {500, 300}} {
		b.Run(fmt.Sprintf("blocks=%d,records=%d", c.blocks, c.records), func(b *testing.B) {
			w := newLongChain(b, c.blocks, c.records)
			n := w.nodes[3]
			forward := w.measureFetch(func() bool { return n.Head() >= uint64(c.blocks) })

			n.forgetBlocksBelow(b, uint64(c.blocks))
			backward := w.measureFetch(func() bool { return n.EarliestHeight() == 1 })

			b.ReportMetric(float64(c.blocks)/backward.seconds, "blocks/s")
			b.ReportMetric(forward.seconds/backward.seconds, "x-block-sync")
			b.ReportMetric(float64(backward.peakHeap)/1e6, "peak-heap-MB")
			b.ReportMetric(float64(backward.newBlocks)/backward.seconds, "new-blocks/s")
		})
	}
}

// forgetBlocksBelow prunes a stopped node. It flushes the deletions, because a node with a new volume has none to write.
func (n *testNode) forgetBlocksBelow(b *testing.B, height uint64) {
	for n.EarliestHeight() < height {
		if _, err := chain.NewHistory(n.data.Store).Prune(1); err != nil {
			b.Fatal(err)
		}
	}
	if err := n.data.Store.Reclaim(); err != nil {
		b.Fatal(err)
	}
}

// newLongChain returns a network in which node 0 runs, and is a quorum.
func newLongChain(b *testing.B, blocks, records int) *testCluster {
	dirs := map[int]string{0: b.TempDir(), 3: b.TempDir()}
	w := prepareTestCluster(b, []uint64{997, 1, 1, 1}, func(g *genesis.Genesis, configs []*config.Config) {
		g.Time = g.Time.Add(-time.Duration(blocks) * time.Minute)
		g.Accounts = append(g.Accounts, genesis.Account{Account: testchain.Account("anna"), Balance: 1 << 30})
		configs[0].FirstStart = true
	})

	for i, dir := range dirs {
		w.nodes[i].openDisk(dir)
		b.Cleanup(func() {
			w.stop(i)
			w.nodes[i].data.Close()
			w.nodes[i].resetDisk()
		})
	}

	forged := testchain.New(w.genesis)
	for range blocks {
		transfers := make([]*types.Record, records)
		for i := range transfers {
			transfers[i] = forged.Transfer("anna", "ben", 1)
		}
		forged.Add(transfers...)
	}
	if err := forged.Commit(&groupedStore{Store: w.nodes[0].data.Store, last: uint64(blocks)}); err != nil {
		b.Fatal(err)
	}

	w.start(0)
	w.waitFor("the server is idle", func() bool {
		events, err := w.nodes[0].events.Status(uint64(blocks))
		return err == nil && !events.Building && w.nodes[0].Ready() == nil
	})
	return w
}

// groupedStore saves most syncs of a long chain.
type groupedStore struct {
	store.Store
	last  uint64
	group []store.Commit
}

func (s *groupedStore) Commit(heights ...store.Commit) error {
	s.group = append(s.group, heights...)
	if len(s.group) < maxGroupBlocks && heights[0].Height < s.last {
		return nil
	}

	defer func() { s.group = nil }()
	return s.Store.Commit(s.group...)
}

type fetchResult struct {
	seconds   float64
	peakHeap  uint64 // live bytes of both nodes
	newBlocks uint64 // that the node has got, of those that were decided meanwhile
}

// measureFetch runs node 3 until a condition holds.
func (w *testCluster) measureFetch(isDone func() bool) (r fetchResult) {
	const pollInterval, recordInterval = 5 * time.Millisecond, 50 * time.Millisecond
	heap := []runtimemetrics.Sample{{Name: "/gc/heap/live:bytes"}}
	runtime.GC()

	start, head := time.Now(), w.nodes[0].Head()
	w.start(3)
	defer w.stop(3)

	for nextRecord := start; !isDone(); time.Sleep(pollInterval) {
		if time.Now().After(nextRecord) {
			w.mint(0, openAccount(w.t, 1), 1)
			nextRecord = nextRecord.Add(recordInterval)
		}

		runtimemetrics.Read(heap)
		r.peakHeap = max(r.peakHeap, heap[0].Value.Uint64())
	}

	r.seconds = time.Since(start).Seconds()
	r.newBlocks = max(w.nodes[3].Head(), head) - head
	return r
}
