package bench

import (
	"flag"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/prometheus/procfs"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/loadgen"
	"github.com/posnet/posnet/internal/testkits/processes"
	"github.com/posnet/posnet/node/types"
)

var soakDuration = flag.Duration("soak", 0, "how long BenchmarkSoak runs; 0 skips it")

const (
	soakRate    = 250 // records per second
	soakSamples = 200 // per node; a multiple of 4
	// maxGrowth is how much more a node may use in the last quarter of a soak than in the
	// one before.
	maxGrowth = 0.05
)

// BenchmarkSoak checks that what nodes need does not grow with time. Each metric is the
// median of the last quarter of the run, for the node where it grew the most; growth-%
// compares it with the quarter before. The network has staking, and besides the load, accounts
// delegate, undelegate and send data.
func BenchmarkSoak(b *testing.B) {
	if *soakDuration == 0 {
		b.Skip("-soak is 0")
	}

	var delegators []types.PrivateKey
	n := startNetwork(b, func(s *v1alpha1.PosNetworkSpec) {
		s.Consensus.MinBlockInterval = &metav1.Duration{Duration: 50 * time.Millisecond} // as many blocks however busy the machine is
		s.Validators[0].Stake = 1_000_000
		s.Staking = sampleStaking(b)
		s.Ledger.MaxDataBytes = new(int32(soakDataBytes))
		delegators = newAccounts(s, soakDelegators)
	})
	stopDelegators := n.startDelegators(delegators)
	g := n.startLoad(loadgen.Options{Rate: soakRate, InFlight: 20})
	samples := map[string][][]float64{} // by metric and node
	for range soakSamples {
		time.Sleep(*soakDuration / soakSamples)
		committed := float64(g.Stats().Committed)
		for i, p := range n.Nodes {
			for name, value := range n.sample(p, committed) {
				if samples[name] == nil {
					samples[name] = make([][]float64, len(n.Nodes))
				}
				samples[name][i] = append(samples[name][i], value)
			}
		}
	}
	b.ReportMetric(float64(stopDelegators()), "delegations")
	n.stopLoad(g)
	n.checkUptime()
	for name, nodes := range samples {
		reportGrowth(b, name, nodes)
	}
}

// reportGrowth fails the benchmark if a metric grew at a node.
func reportGrowth(b *testing.B, name string, nodes [][]float64) {
	const quarter = soakSamples / 4
	worst, level := -1.0, 0.0
	for _, values := range nodes {
		before, last := median(values[2*quarter:3*quarter]), median(values[3*quarter:])
		if growth := last/before - 1; growth > worst {
			worst, level = growth, last
		}
	}
	b.ReportMetric(level, name)
	b.ReportMetric(100*worst, name+"-growth-%")
	if worst > maxGrowth {
		b.Errorf("%s grew by %.1f%% in a quarter of the run, to %.1f: at most %.0f%% is no leak", name, 100*worst, level, 100*maxGrowth)
	}
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

// sample returns what a node needs now.
func (n *network) sample(p *processes.Process, committed float64) map[string]float64 {
	process, err := procfs.NewProc(p.Pid())
	n.check(err)
	stat, err := process.Stat()
	n.check(err)
	files, err := process.FileDescriptorTargets()
	n.check(err)
	tables := 0 // of the database, which keeps up to 256 open
	for _, name := range files {
		if strings.HasSuffix(name, ".sst") {
			tables++
		}
	}
	return map[string]float64{
		"memory-MiB":    float64(stat.ResidentMemory()) / mebibyte,
		"heap-MiB":      n.metric(p, "go_memstats_next_gc_bytes") / mebibyte,
		"goroutines":    n.metric(p, "go_goroutines"),
		"files":         float64(len(files) - tables),
		"disk-B/record": directorySize(p.DataDir()) / committed,
	}
}

// directorySize ignores files that are deleted meanwhile.
func directorySize(dir string) (bytes float64) {
	_ = filepath.WalkDir(dir, func(_ string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			if info, err := d.Info(); err == nil {
				bytes += float64(info.Size())
			}
		}
		return nil
	})
	return bytes
}
