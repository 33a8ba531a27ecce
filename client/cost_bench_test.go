//go:build unix

package client_test

import (
	"context"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/types"
)

// processorTime returns the CPU time of this process, which has the client and the node.
func processorTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// costPerRecord returns the microseconds of processor time for each transfer that pay makes on a new network.
func costPerRecord(b *testing.B, rule string, count int, pay func(*client.Network, int)) float64 {
	d := newDesign(b, 1, rule)
	d.Spec.Ledger.DevAccounts.Balance = 1_000_000
	node := inprocess.Start(b, d, 0).Nodes[0]
	defer node.Stop()

	n := connect(b, node.Addresses().API)
	defer n.Close()

	before := processorTime(b)
	pay(n, count)
	return float64((processorTime(b) - before).Microseconds()) / float64(count)
}

// BenchmarkTransferCost compares concurrent transfers of one key with one merge of the same records, which should be at
// most 5 times cheaper, and a long loop of Submit with a short one, which should cost the same per call.
func BenchmarkTransferCost(b *testing.B) {
	check := func(err error) {
		if err != nil {
			b.Error(err)
		}
	}

	oneMerge := func(n *client.Network, count int) {
		account := client.NewAccount(payer, n.ID(), 0)
		records := make([]*types.Record, count)
		for i := range records {
			records[i] = account.Transfer(shop, 1)
		}

		check(n.Read(b.Context(), func(ctx context.Context, c *client.Client) error { return c.Merge(ctx, records...) }))
		last := client.Pending{NetworkID: n.ID(), Record: records[count-1]}
		check(resultOf(n.Resolve(b.Context(), last, client.SendOptions{})).err)
	}
	concurrently := func(n *client.Network, count int) {
		var calls sync.WaitGroup
		for range count {
			calls.Go(func() { check(pay(b.Context(), n, 1).err) })
		}
		calls.Wait()
	}
	inLoop := func(n *client.Network, count int) {
		for range count {
			check(resultOf(n.Submit(b.Context(), client.Transfer(shop, 1, nil), client.SendOptions{Key: &payer})).err)
		}
	}

	const calls, oneBlock, noBlock = 3000, "pool.size >= 3000", "false"
	var merged, concurrent, short, long float64
	for b.Loop() {
		merged += costPerRecord(b, oneBlock, calls, oneMerge)
		concurrent += costPerRecord(b, oneBlock, calls, concurrently)
		short += costPerRecord(b, noBlock, 100, inLoop)
		long += costPerRecord(b, noBlock, 1000, inLoop)
	}

	b.ReportMetric(concurrent/float64(b.N), "cpu-us/transfer")
	b.ReportMetric(concurrent/merged, "concurrent/merge")
	b.ReportMetric(long/short, "long/short")
}
