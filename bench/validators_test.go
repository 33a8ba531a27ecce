package bench

import (
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/loadgen"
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
