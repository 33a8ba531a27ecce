package bench

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// pollInterval is the time between two requests to a node that something is awaited of.
const pollInterval = 2 * time.Millisecond

// missedBlocks is how many blocks a killed node misses before it restarts.
const missedBlocks = 231

// BenchmarkRestart kills one of four nodes at 2,000 records per second, and restarts it.
//
//	pause-ms    the longest time between two blocks after the kill
//	restart-ms  from the start of the process until a block is certified with its vote
func BenchmarkRestart(b *testing.B) {
	n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) { s.Consensus.ProposeTimeout.Duration = 300 * time.Millisecond })
	c, killed := n.dial(n.Nodes[0]), n.Nodes[len(n.Nodes)-1]
	g := n.startLoad(loadgen.Options{Rate: 2000, InFlight: 20})
	n.check(killed.Kill())
	height := n.awaitHeight(c, n.height(c)+missedBlocks)
	b.ReportMetric(float64(g.Stats().LongestPause)/float64(time.Millisecond), "pause-ms")
	began := time.Now()
	n.check(killed.Start())
	for key := n.Design.Keys[killed.Name].Sign.Public(); ; height++ {
		n.awaitHeight(c, height)
		block, err := c.Block(n.ctx, int64(height), client.BlockArgs{Certified: true})
		n.check(err)
		if slices.ContainsFunc(block.Certificate.Signatures, func(s types.CertificateSignature) bool { return s.Validator == key }) {
			break
		}
	}
	b.ReportMetric(float64(time.Since(began))/float64(time.Millisecond), "restart-ms")
	n.stopLoad(g)
}

// BenchmarkCatchUp restarts a node without its data. The chain has 100,000 records, which were committed as fast
// as the network could, and does not grow meanwhile.
//
//	caught-up-records/s  in the time from the start of the process until it has the newest block
func BenchmarkCatchUp(b *testing.B) {
	const records = 100_000

	n := startNetwork(b, nil)
	n.fill(records)
	head := n.height(n.dial(n.Nodes[0]))

	killed := n.Nodes[len(n.Nodes)-1]
	n.check(killed.Kill())
	n.check(os.RemoveAll(killed.DataDir()))

	var caughtUp uint64
	began := time.Now()
	n.check(killed.Start())
	n.check(killed.AwaitStatus(n.ctx, func(s message.Status) error {
		caughtUp = s.Totals.Records
		if s.Height+1 < head { // CometBFT syncs a block once it has the next one
			return fmt.Errorf("it is at height %d of %d", s.Height, head)
		}
		return nil
	}))
	b.ReportMetric(float64(caughtUp)/time.Since(began).Seconds(), "caught-up-records/s")
}

// fill runs a closed loop until the chain has a number of records.
func (n *network) fill(records int) {
	n.b.Helper()

	o := saturation()
	o.Presigned = 0
	g := n.startLoad(o)
	for deadline := time.Now().Add(stepTimeout); g.Stats().Sent < records; time.Sleep(10 * pollInterval) {
		if time.Now().After(deadline) {
			n.b.Fatalf("the network has taken %d of %d records in %v", g.Stats().Sent, records, stepTimeout)
		}
	}
	n.stopLoad(g)
}

func (n *network) height(c *client.Client) uint64 {
	n.b.Helper()
	s, err := c.Status(n.ctx)
	n.check(err)
	return s.Height
}

// awaitHeight waits until a node has a block of some height, which it returns.
func (n *network) awaitHeight(c *client.Client, height uint64) uint64 {
	n.b.Helper()
	for deadline := time.Now().Add(stepTimeout); ; time.Sleep(pollInterval) {
		current := n.height(c)
		if current >= height {
			return height
		}
		if time.Now().After(deadline) {
			n.b.Fatalf("the network is at height %d of %d after %v: if other programs keep the machine busy, try again later", current, height, stepTimeout)
		}
	}
}
