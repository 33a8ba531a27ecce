package bench

import (
	"context"
	"flag"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/processes"
)

var oldNodeProgram = flag.String("old-node", "", "the node program from which BenchmarkRollout upgrades to -node")

// BenchmarkRollout upgrades seven validators from -old-node to -node, one at a time, at 200 records per
// second. Halfway, when neither version is a quorum, it kills and restarts nodes of both. It fails if a
// node receives an invalid message or stores evidence.
//
//	recovery-ms  from the restart of a halted mixed network until its next block
//	pause-ms     the longest time between two blocks
func BenchmarkRollout(b *testing.B) {
	if *oldNodeProgram == "" {
		b.Skip("set -old-node to the node program of an earlier release")
	}

	n := startNetworkOf(b, *oldNodeProgram, func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Replicas = new(int32(7)) })
	g := n.startLoad(loadgen.Options{Rate: 200, InFlight: 5})

	n.upgrade(n.Nodes[:3])
	recovery := n.crashAndRecover(n.Nodes[1:5])
	n.upgrade(n.Nodes[3:])

	s := n.stopLoad(g)
	b.ReportMetric(1000*recovery.Seconds(), "recovery-ms")
	b.ReportMetric(1000*s.LongestPause.Seconds(), "pause-ms")
}

func (n *network) upgrade(nodes []*processes.Process) {
	for _, p := range nodes {
		n.check(p.Stop())
		p.Binary = *nodeProgram
		n.check(p.Start())
		n.awaitHealthy()
	}
}

// crashAndRecover kills and restarts nodes other than the first. It returns the time until the next block.
func (n *network) crashAndRecover(nodes []*processes.Process) time.Duration {
	c := n.dial(n.Nodes[0])
	n.check(processes.Kill(nodes...))
	decided := n.height(c) + 1 // its precommits may be on their way

	began := time.Now()
	for _, p := range nodes {
		n.check(p.Start())
	}
	n.awaitHeight(c, decided+1)
	recovery := time.Since(began)

	n.awaitHealthy()
	return recovery
}

// awaitHealthy waits until all nodes are connected and have committed further blocks.
func (n *network) awaitHealthy() {
	const blocks = 10

	ctx, cancel := context.WithTimeout(n.ctx, stepTimeout)
	defer cancel()
	n.check(n.AwaitConnected(ctx))

	height := n.height(n.dial(n.Nodes[0])) + blocks
	for _, p := range n.Nodes {
		n.awaitHeight(n.dial(p), height)
	}

	for _, series := range []string{"posnet_p2p_invalid_messages_total", "posnet_consensus_evidence_count"} {
		if count := n.sum(series); count > 0 {
			n.b.Fatalf("%s is %v at height %d", series, count, height)
		}
	}
}
