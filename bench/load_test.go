package bench

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/types"
)

// BenchmarkLatency sends one record per request at a constant rate.
func BenchmarkLatency(b *testing.B) {
	for _, rate := range []int{100, 2000, 4000} {
		b.Run(fmt.Sprintf("rate=%d", rate), func(b *testing.B) {
			startNetwork(b, nil).measure(loadgen.Options{Rate: rate, InFlight: 20})
		})
	}
}

// BenchmarkDefaultInterval is BenchmarkLatency with a block per second. Without that pause, a network uses the
// processor time that its records leave for more blocks.
func BenchmarkDefaultInterval(b *testing.B) {
	n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) { s.Consensus.MinBlockInterval.Duration = time.Second })
	n.measure(loadgen.Options{Rate: 2000, InFlight: 20})
}

// BenchmarkLightLoad compares programs at the same block interval. Without a pause, the faster one would only make more blocks.
func BenchmarkLightLoad(b *testing.B) {
	n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) { s.Consensus.MinBlockInterval.Duration = 200 * time.Millisecond })
	n.measure(loadgen.Options{Rate: 100, InFlight: 20})
}

// saturation is a closed loop with as many records in flight as the nodes accept.
func saturation() loadgen.Options {
	const maxRate = 25_000 // per second: faster nodes leave some signing to the measured time
	return loadgen.Options{InFlight: 6, BatchSize: 5, Presigned: int((*warmUp + *duration).Seconds()) * maxRate / accountCount}
}

// BenchmarkThroughput sends as fast as the network commits.
func BenchmarkThroughput(b *testing.B) {
	startNetwork(b, nil).measure(saturation())
}

// BenchmarkOneValidator is BenchmarkThroughput with a single node, which has the cores for itself and the load.
func BenchmarkOneValidator(b *testing.B) {
	o := saturation()
	o.Presigned *= 2
	o.BatchSize = 25 // the load needs little processor time, and its requests are small enough to be pipelined

	startNetwork(b, func(s *v1alpha1.PosNetworkSpec) { s.Validators[0].Replicas = new(int32(1)) }).measure(o)
}

// BenchmarkManySenders is BenchmarkThroughput with 100,000 accounts that take turns. No cache holds their keys.
func BenchmarkManySenders(b *testing.B) {
	const senders = 100_000

	var others []types.PrivateKey
	n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) { others = newAccounts(s, senders-accountCount) })
	n.keys = append(n.keys, others...)

	o := saturation()
	o.TotalInFlight = o.InFlight * accountCount
	o.InFlight = 1
	o.Presigned = 1 + o.Presigned*accountCount/senders
	n.measure(o)
}

// BenchmarkOverload sends twice as many records per second as the network committed just
// before. Its latency is that of accepted records.
func BenchmarkOverload(b *testing.B) {
	n := startNetwork(b, nil)
	most := n.measure(saturation()).Throughput()
	o := saturation()
	o.Rate, o.InFlight = int(2*most), 20
	s := n.measure(o)
	reportLatency(b, s.AcceptedLatency)
	b.ReportMetric(100*s.Throughput()/most, "%-of-throughput")
	b.ReportMetric(float64(s.Rejected)/s.Duration().Seconds(), "rejections/s")
}
