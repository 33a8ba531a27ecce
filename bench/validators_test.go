package bench

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/loadgen"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// BenchmarkValidators measures what agreement costs with the number of validators, at 200
// records per second. These metrics need a node program that serves posnet's metrics:
//
//	messages/block, agreement-B/block  consensus messages, sent by all validators
//	%-of-minimum                       messages/block, of the (2n+1)(n-1) that the algorithm needs
//	records-B/record                   all other messages, which mostly propagate records
func BenchmarkValidators(b *testing.B) {
	for _, validators := range []int32{4, 7, 15, 31} {
		b.Run(fmt.Sprintf("validators=%d", validators), func(b *testing.B) {
			n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) {
				s.Validators[0].Replicas = &validators
				s.Consensus.ProposeTimeout.Duration = 3 * time.Second // many processes share the cores
			})

			load := loadgen.Options{Rate: 200, InFlight: 5}
			if !n.servesMetrics() {
				n.measure(load)
				return
			}

			before := n.readTraffic()
			n.measure(load)
			after := n.readTraffic()

			blocks := after.blocks - before.blocks
			messages := (after.messages - before.messages) / blocks
			b.ReportMetric(messages, "messages/block")
			b.ReportMetric(100*messages/float64((2*validators+1)*(validators-1)), "%-of-minimum")
			b.ReportMetric((after.voteBytes-before.voteBytes)/blocks, "agreement-B/block")
			b.ReportMetric((after.bulkBytes-before.bulkBytes)/(after.records-before.records), "records-B/record")
		})
	}
}

// traffic is what a network has committed and sent so far.
type traffic struct {
	blocks, records                float64
	messages, voteBytes, bulkBytes float64
}

func (n *network) readTraffic() traffic {
	n.b.Helper()

	return traffic{
		blocks:    n.metric(n.Nodes[0], "posnet_chain_height"),
		records:   n.metric(n.Nodes[0], "posnet_records_committed_total"),
		messages:  n.sum(`posnet_p2p_messages_total{direction="sent",link="vote"}`),
		voteBytes: n.sum(`posnet_p2p_bytes_total{direction="sent",link="vote"}`),
		bulkBytes: n.sum(`posnet_p2p_bytes_total{direction="sent",link="bulk"}`),
	}
}

// servesMetrics reports whether the nodes listen on the metrics port. The CometBFT node does not.
func (n *network) servesMetrics() bool {
	c, err := net.Dial("tcp", n.Nodes[0].Config.Listen.Metrics)
	if err != nil {
		return false
	}

	n.check(c.Close())
	return true
}

// BenchmarkEmptyBlocks measures 20 empty blocks of a large network, after all validators are connected and have
// committed some. It reports cpu-ms/block, ms/block, peak-MiB and other-cores.
func BenchmarkEmptyBlocks(b *testing.B) {
	const warmUpBlocks, blocks = 3, 20

	for _, validators := range []int32{31, 100} {
		b.Run(fmt.Sprintf("validators=%d", validators), func(b *testing.B) {
			n := writeNetwork(b, *nodeProgram, func(s *v1alpha1.PosNetworkSpec) {
				s.Validators[0].Replicas = &validators
				s.Builder.When = "pool.size > 0 || height > 1" // the first record starts the chain
				s.Builder.Interval.Duration = time.Second
				s.Consensus.ProposeTimeout.Duration = 10 * time.Second // many processes share the cores
			})
			n.declareFirstStart()
			n.start()

			n.check(n.dial(n.Nodes[0]).Merge(n.ctx, client.Mint(types.KeyedAccount(n.keys[0].Public()), 1)))
			n.awaitBlocks(warmUpBlocks)

			before := n.readUsage()
			n.awaitBlocks(blocks)
			after := n.readUsage()
			after.reportBlocks(b, before, blocks)
		})
	}
}

// awaitBlocks waits for further blocks. Polling would add to the processor time of the node.
func (n *network) awaitBlocks(count int) {
	n.b.Helper()

	ctx, cancel := context.WithTimeout(n.ctx, stepTimeout)
	defer cancel()

	c := n.dial(n.Nodes[0])
	defer c.Close()

	blocks, err := c.Subscribe(ctx, message.TopicBlocks)
	n.check(err)
	for range count {
		select {
		case _, open := <-blocks.Events:
			if !open {
				n.b.Fatalf("node %s has closed the connection", n.Nodes[0].Name)
			}
		case <-ctx.Done():
			n.b.Fatalf("the network has not committed %d blocks in %v", count, stepTimeout)
		}
	}
}
