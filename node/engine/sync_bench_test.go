//go:build unix

package engine

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/node/types"
)

// BenchmarkBlockSync measures how fast an empty node with a disk fetches and applies a chain of signed
// transfers.
func BenchmarkBlockSync(b *testing.B) {
	for _, c := range []struct{ blocks, records int }{{231, 15}, {100, 300}, {20, 2500}} {
		b.Run(fmt.Sprintf("blocks=%d,records=%d", c.blocks, c.records), func(b *testing.B) {
			senders := make([]string, 1000)
			for i := range senders {
				senders[i] = fmt.Sprint("sender ", i)
			}
			w := prepareTestCluster(b, []uint64{25, 25, 25, 25}, func(g *genesis.Genesis, _ []*config.Config) {
				for _, name := range senders {
					g.Accounts = append(g.Accounts, genesis.Account{Account: testchain.Account(name), Balance: 1 << 20})
				}
			})
			chain := testchain.New(w.genesis)
			for n := range c.blocks {
				records := make([]*types.Record, c.records)
				for i := range records {
					from := n*c.records + i
					records[i] = chain.Transfer(senders[from%len(senders)], senders[(7*from+1)%len(senders)], 1)
				}
				chain.Add(records...)
			}
			w.writeBlocks(0, chain)
			w.start(0)
			var used time.Duration
			for b.Loop() {
				b.StopTimer()
				data, err := store.Open(b.TempDir(), store.Identity{Network: w.genesis.Network(), Validator: w.nodes[3].key()}, nil)
				if err != nil {
					b.Fatal(err)
				}
				w.nodes[3].data = data
				before := cpuTime(b)
				b.StartTimer()
				w.start(3)
				if err := w.nodes[3].WaitBlock(context.Background(), uint64(c.blocks)); err != nil {
					b.Fatal(err)
				}
				b.StopTimer()
				used += cpuTime(b) - before
				w.stop(3)
				if err := data.Close(); err != nil {
					b.Fatal(err)
				}
				w.nodes[3].resetDisk()
				b.StartTimer()
			}
			b.ReportMetric(float64(c.records*c.blocks*b.N)/b.Elapsed().Seconds(), "records/s")
			b.ReportMetric(float64(used.Microseconds())/float64(c.records*c.blocks*b.N), "cpu-us/record")
			b.ReportMetric(float64(c.blocks*b.N)/b.Elapsed().Seconds(), "blocks/s")
		})
	}
}

// cpuTime returns the CPU time of this process. Other processes of a busy host do not affect it.
func cpuTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkStateSync measures how fast an empty node gets the state of a peer. Both have disks.
func BenchmarkStateSync(b *testing.B) {
	for _, accounts := range []int{10_000, 100_000} {
		b.Run(fmt.Sprintf("accounts=%d", accounts), func(b *testing.B) {
			w := prepareTestCluster(b, []uint64{40, 20, 20, 20}, func(g *genesis.Genesis, configs []*config.Config) {
				for i := range accounts {
					g.Accounts = append(g.Accounts, genesis.Account{Account: types.KeyedAccount(types.NewPrivateKey(types.SumHash(fmt.Append(nil, i))).Public()), Balance: 1})
				}
				configs[0].Storage.KeepBlocks, configs[3].Storage.KeepBlocks = 1, 1
			})
			chain := testchain.New(w.genesis)
			for range 10 {
				chain.Add(chain.Mint(openAccount(b, 1), 1, 0))
			}
			w.nodes[0].openDisk(b.TempDir())
			b.Cleanup(func() { w.nodes[0].resetDisk() })
			w.writeBlocks(0, chain)
			w.start(0)
			w.waitFor("the server has pruned its first blocks", func() bool { return w.nodes[0].EarliestHeight() > 1 })
			for b.Loop() {
				b.StopTimer()
				w.nodes[3].openDisk(b.TempDir())
				b.StartTimer()
				w.start(3)
				if err := w.nodes[3].WaitBlock(context.Background(), 10); err != nil {
					b.Fatal(err)
				}
				b.StopTimer()
				if w.nodes[3].firstExecutedHeight() != 10 {
					b.Fatal("the node fetched blocks instead of a snapshot")
				}
				w.stop(3)
				if err := w.nodes[3].data.Close(); err != nil {
					b.Fatal(err)
				}
				w.nodes[3].resetDisk()
				b.StartTimer()
			}
			b.ReportMetric(float64(accounts*b.N)/b.Elapsed().Seconds(), "accounts/s")
		})
	}
}
