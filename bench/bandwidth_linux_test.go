package bench

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/node/config"
)

var bandwidthDuration = flag.Duration("bandwidth-duration", time.Minute, "how long BenchmarkBandwidth measures each driver")

const (
	bandwidthWarmUp = 10 * time.Second
	comparedShare   = 0.8 // of the estimated highest rate
)

const (
	limitedNetwork = `apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: bench}
spec:
  validators: [{name: node, stake: 1, replicas: %d, region: lab, bandwidth: %dMbit}]
  regions: [{name: lab, roundTrips: {lab: 40ms}}]
  ledger: {maxDataBytes: %d}
  builder: {when: "pool.size >= 1"}
  consensus: {minBlockInterval: 1s, proposeTimeout: 3s}
`
	limitedTest = `apiVersion: posnet.dev/v1alpha1
kind: PosTest
metadata: {name: bench}
spec:
  network: bench
  load: {rate: %d, dataBytes: %d}
  steps: [{name: warm-up, for: %v}, {name: measure, for: %v}]
`
)

// limitedLines is a network of validators with equal bandwidths, and the data of its transfers.
type limitedLines struct{ validators, megabits, dataBytes int }

// rate returns a multiple of the highest rate that the lines are estimated to carry. Each node sends its share of the records to all
// peers, and a proposer sends the ids of all records.
func (l limitedLines) rate(share float64) int {
	const idBytes = 33.5 // with framing
	n, recordBytes := float64(l.validators), 1.05*float64(l.dataBytes)+220

	return int(share * float64(l.megabits) * 1e6 / 8 / ((n - 1) * (recordBytes/n + idBytes)))
}

func (l limitedLines) network() string {
	return fmt.Sprintf(limitedNetwork, l.validators, l.megabits, l.dataBytes)
}

// pace is how fast a network commits.
type pace struct{ recordsPerSecond, secondsPerBlock float64 }

// BenchmarkBandwidth compares the simulator with processes, at 0.8 of the estimated highest rate. In the case "kernel", the nodes have
// no bandwidth, and tc limits them instead. That needs the right to create network namespaces.
// It fails if the rate or the block time differs by more than a tenth, which a busy host can cause.
//
//	records/s, ms/block          of the processes
//	sim-records/s, sim-ms/block  of the simulator
func BenchmarkBandwidth(b *testing.B) {
	b.Run("validators=4", func(b *testing.B) {
		lines := limitedLines{validators: 4, megabits: 2, dataBytes: 4000}
		simulated := lines.test(b, "--simulate", "--seed=1", "--latency=0")

		b.Run("processes", func(b *testing.B) { comparePaces(b, lines.test(b), simulated) })
		b.Run("kernel", func(b *testing.B) {
			s := lines.shapeWithKernel(b, comparedShare)
			comparePaces(b, pace{s.Throughput(), s.Duration().Seconds() / float64(s.Blocks)}, simulated)
		})
	})

	b.Run("validators=7", func(b *testing.B) {
		lines := limitedLines{validators: 7, megabits: 1, dataBytes: 1000}
		simulated := lines.test(b, "--simulate", "--seed=1", "--latency=0")

		b.Run("processes", func(b *testing.B) { comparePaces(b, lines.test(b), simulated) })
	})
}

func comparePaces(b *testing.B, measured, simulated pace) {
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(measured.recordsPerSecond, "records/s")
	b.ReportMetric(simulated.recordsPerSecond, "sim-records/s")
	b.ReportMetric(1000*measured.secondsPerBlock, "ms/block")
	b.ReportMetric(1000*simulated.secondsPerBlock, "sim-ms/block")

	agree := func(x, y float64) bool { return math.Abs(x/y-1) <= 0.1 }
	if !agree(measured.recordsPerSecond, simulated.recordsPerSecond) || !agree(measured.secondsPerBlock, simulated.secondsPerBlock) {
		b.Errorf("the processes have %+.4v, and the simulator %+.4v: if the host was busy, repeat this on a quiet one", measured, simulated)
	}
}

// test runs posnet test.
func (l limitedLines) test(b *testing.B, flags ...string) pace {
	dir := b.ArtifactDir()
	test := fmt.Sprintf(limitedTest, l.rate(comparedShare), l.dataBytes, bandwidthWarmUp, *bandwidthDuration)
	file := filepath.Join(dir, "test.yaml")
	check(b, os.WriteFile(file, []byte(l.network()+"---\n"+test), 0o600))

	var warnings bytes.Buffer
	cmd := exec.CommandContext(b.Context(), *posnetProgram, append([]string{"test", "-f", file, "-o", "json"}, flags...)...)
	cmd.Stderr = &warnings
	out, err := cmd.Output()
	if err != nil {
		b.Fatalf("posnet test: %v: %s", err, warnings.Bytes()[max(0, warnings.Len()-1000):])
	}

	var result v1alpha1.PosTest
	check(b, json.Unmarshal(out, &result))
	step := result.Status.Steps[1]
	seconds := step.Duration.Seconds()

	return pace{float64(*step.Load.CommittedInStep) / seconds, seconds / float64(step.Height-step.FromHeight)}
}

// shapeWithKernel runs the same network with nodes that know their regions, but no bandwidth.
func (l limitedLines) shapeWithKernel(b *testing.B, share float64) loadgen.Stats {
	m, err := manifest.Read("bench", strings.NewReader(l.network()))
	check(b, err)
	m.Spec.Validators[0].Bandwidth = ""

	n := writeNetwork(b, *nodeProgram, func(s *v1alpha1.PosNetworkSpec) {
		m.Spec.Ledger.Accounts = s.Ledger.Accounts
		*s = m.Spec
	})
	n.writeToEachNode(config.RegionsFile, topology.Regions(&m.Spec).Encode())
	n.moveToNamespaces(l.megabits)
	n.start()

	g := n.startLoad(loadgen.Options{Rate: l.rate(share), DataBytes: l.dataBytes})
	time.Sleep(bandwidthWarmUp)
	g.Reset()
	time.Sleep(*bandwidthDuration)

	return n.stopLoad(g)
}

// BenchmarkFullLine offers more than lines carry that the kernel limits. It fails below 0.8 of the estimated highest rate, or
// after a pause of more than 5 s.
func BenchmarkFullLine(b *testing.B) {
	lines := limitedLines{validators: 4, megabits: 2, dataBytes: 4000}

	for _, share := range []float64{1.25, 5} {
		b.Run(fmt.Sprint("load=", share), func(b *testing.B) {
			s := lines.shapeWithKernel(b, share)

			b.ReportMetric(0, "ns/op")
			b.ReportMetric(s.Throughput(), "records/s")
			b.ReportMetric(s.LongestPause.Seconds(), "longest-pause-s")
			if s.Throughput() < float64(lines.rate(0.8)) || s.LongestPause > 5*time.Second {
				b.Errorf("the network commits %.1f records per second, with a pause of %v", s.Throughput(), s.LongestPause)
			}
		})
	}
}

// BenchmarkFastLine measures what a bandwidth of 1 Gbit adds to ms/block, if each block has one record. The line itself takes
// about 30 µs for that, so the rest is the cost of the shaper.
func BenchmarkFastLine(b *testing.B) {
	oneAtATime := loadgen.Options{TotalInFlight: 1}

	b.Run("unlimited", func(b *testing.B) { startNetwork(b, nil).measure(oneAtATime) })
	b.Run("1Gbit", func(b *testing.B) {
		n := writeNetwork(b, *nodeProgram, nil)
		limits := config.Bandwidths{BitsPerSecond: map[string]uint64{}}
		for _, p := range n.Nodes {
			limits.BitsPerSecond[p.Name] = 1e9
		}
		n.writeToEachNode(config.BandwidthsFile, limits.Encode())

		n.start()
		n.measure(oneAtATime)
	})
}

// writeToEachNode puts a file next to each configuration.
func (n *network) writeToEachNode(name string, content []byte) {
	for _, p := range n.Nodes {
		n.check(os.WriteFile(filepath.Join(p.Dir, name), content, 0o600))
	}
}
