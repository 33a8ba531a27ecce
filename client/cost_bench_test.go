//go:build unix

package client_test

import (
	"context"
	"fmt"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/node/genesis"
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

// BenchmarkUnpayableTransferCost compares 2,000 concurrent calls of Submit with 200, of which each tenth is unpayable.
// Ten times the calls should cost at most 12 times as much.
func BenchmarkUnpayableTransferCost(b *testing.B) {
	submit := func(n *client.Network, count int) {
		var calls sync.WaitGroup
		for i := range count {
			amount, want := uint64(1), client.Pooled
			if i%10 == 5 {
				amount, want = types.MaxAmount, client.Dropped
			}

			calls.Go(func() {
				outcome, err := n.Submit(b.Context(), client.Transfer(shop, amount, nil), client.SendOptions{Key: &payer})
				if outcome.State != want {
					b.Errorf("got %+v, %v; want %s", outcome, err, want)
				}
			})
		}
		calls.Wait()
	}

	var few, many float64
	for b.Loop() {
		few += 200 * costPerRecord(b, "false", 200, submit)
		many += 2000 * costPerRecord(b, "false", 2000, submit)
	}

	b.ReportMetric(many/few, "2000/200")
}

// BenchmarkVerifiedTransferCost compares a payment with its proof on networks whose genesis has 35,000 and 3,500 accounts.
// The ratio should be at most 1.5. It leaves out the first payment, which reads the genesis.
func BenchmarkVerifiedTransferCost(b *testing.B) {
	const rounds, payments = 10, 30

	start := func(accounts int) *client.Network {
		d := newDesign(b, 1, atOnce)
		d.Spec.Ledger.DevAccounts.Balance = 1_000_000
		d.Snapshot = &genesis.Snapshot{Origin: genesis.Origin{Name: "origin", Network: d.Nonce, Height: 1, Hash: d.Nonce, Time: d.Time}}
		for i := range accounts {
			d.Snapshot.Accounts = append(d.Snapshot.Accounts, genesis.Account{Account: client.AccountOf(fmt.Sprint(i)), Balance: 1})
		}

		n := connectVerifying(b, inprocess.Start(b, d, 0).Nodes[0].Addresses().API)
		pay(b.Context(), n, 1).want(b, client.Committed, "")
		return n
	}
	cost := func(n *client.Network) time.Duration {
		before := processorTime(b)
		for range payments {
			pay(b.Context(), n, 1).want(b, client.Committed, "")
		}
		return processorTime(b) - before
	}

	// The networks take turns, so that the load of the host affects both.
	smallNetwork, largeNetwork := start(3500), start(35_000)
	var small, large time.Duration
	for b.Loop() {
		for range rounds {
			small += cost(smallNetwork)
			large += cost(largeNetwork)
		}
	}

	b.ReportMetric(float64(large.Microseconds())/float64(b.N*rounds*payments), "cpu-us/transfer")
	b.ReportMetric(float64(large)/float64(small), "35000/3500")
}
