package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/types"
)

// BenchmarkAccounts measures a node of a network in which every record created an account.
// See also BenchmarkBlocks.
func BenchmarkAccounts(b *testing.B) {
	for _, accounts := range []int{10_000, 100_000, 1_000_000} {
		b.Run(fmt.Sprintf("accounts=%d", accounts), func(b *testing.B) {
			o := saturation()
			o.Presigned = 0
			o.Receiver = func(int) types.Account { return types.KeyedAccount(types.GenerateKey().Public()) }
			growChain(b, o, accounts, 0)
		})
	}
}

// BenchmarkRecords is like BenchmarkAccounts for transfers between the same 1,000 accounts.
func BenchmarkRecords(b *testing.B) {
	for _, records := range []int{100_000, 1_000_000} {
		b.Run(fmt.Sprintf("records=%d", records), func(b *testing.B) {
			o := saturation()
			o.Presigned = 0
			growChain(b, o, records, 0)
		})
	}
}

// BenchmarkBlocks measures a node with a chain of blocks that have one record each.
//
//	start-ms, start-cpu-ms, start-MiB  until the node is ready again after a stop
//	audit-ms                           until it has audited the lottery of all heights
//	block-µs, record-µs, …             median time of requests
func BenchmarkBlocks(b *testing.B) {
	for _, blocks := range []int{1000, 10_000, 100_000} {
		b.Run(fmt.Sprintf("blocks=%d", blocks), func(b *testing.B) {
			growChain(b, loadgen.Options{}, blocks, 1)
		})
	}
}

// growChain fills the chain of a single validator, restarts it, and measures that and the
// time of requests. maxRecords limits the records in a block, unless it is 0.
func growChain(b *testing.B, o loadgen.Options, records int, maxRecords int64) {
	n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) {
		one := int32(1)
		s.Validators[0].Replicas = &one
		if maxRecords > 0 {
			s.Builder.MaxRecords = maxRecords
		}
	})
	g := n.startLoad(o)
	for g.Stats().Committed < records {
		time.Sleep(100 * time.Millisecond)
	}
	n.stopLoad(g)
	p := n.Nodes[0]
	n.reportGrowth(p, g.Stats().Committed)
	n.check(p.Stop())
	n.measureStart(p)
	n.measureRequests(n.dial(p))

	n.check(p.Stop())
	reportDisk(b, p.DataDir(), g.Stats().Committed)
}

// reportGrowth reports what a node has used to commit all its records.
func (n *network) reportGrowth(p *processes.Process, records int) {
	var used usage
	used.addNode(n.b, p.Pid())

	n.b.ReportMetric(float64(records), "records")
	n.b.ReportMetric(1e6*used.nodes/float64(records), "cpu-µs/record")
	n.b.ReportMetric(float64(used.peakMemory)/mebibyte, "peak-MiB")
	n.b.ReportMetric(float64(used.pss)/mebibyte, "pss-MiB")
}

func (n *network) measureStart(p *processes.Process) {
	began := time.Now()
	n.check(p.Start())
	for {
		s, err := p.Status(n.ctx)
		if err == nil && s.Ready {
			break
		}
		if time.Since(began) > stepTimeout {
			n.check(fmt.Errorf("node %s is not ready: %s, error %w", p.Name, s.NotReadyReason, err))
		}
		time.Sleep(pollInterval)
	}
	n.b.ReportMetric(float64(time.Since(began))/float64(time.Millisecond), "start-ms")

	var used usage
	used.addNode(n.b, p.Pid())
	n.b.ReportMetric(1000*used.nodes, "start-cpu-ms")
	n.b.ReportMetric(float64(used.pss)/mebibyte, "start-MiB")

	c := n.dial(p)
	for height := n.height(c); ; time.Sleep(pollInterval) {
		f, err := c.Fairness(n.ctx)
		n.check(err)
		if f.Draws >= height {
			break
		}
	}
	n.b.ReportMetric(float64(time.Since(began))/float64(time.Millisecond), "audit-ms")
}

// measureRequests requests blocks and records from anywhere in the chain.
func (n *network) measureRequests(c *client.Client) {
	const requests = 300
	height := n.height(c)
	var record types.Hash
	for _, request := range []struct {
		name string
		do   func(ctx context.Context) error
	}{
		{"block", func(ctx context.Context) error {
			b, err := c.Block(ctx, 1+rand.Int64N(int64(height)), client.BlockArgs{})
			if err == nil && len(b.Items) > 0 {
				record = b.Items[0].Record.ID()
			}
			return err
		}},
		{"record", func(ctx context.Context) error {
			_, err := c.Record(ctx, record)
			return err
		}},
		{"proof", func(ctx context.Context) error {
			_, err := c.Proof(ctx, record)
			return err
		}},
		{"balance", func(ctx context.Context) error {
			_, err := c.Balance(ctx, types.KeyedAccount(n.keys[rand.IntN(len(n.keys))].Public()))
			return err
		}},
	} {
		h := hdrhistogram.New(1, time.Minute.Microseconds(), 3)
		for range requests {
			began := time.Now()
			n.check(request.do(n.ctx))
			n.check(h.RecordValue(time.Since(began).Microseconds()))
		}
		n.b.ReportMetric(float64(h.ValueAtPercentile(50)), request.name+"-µs")
	}
}
