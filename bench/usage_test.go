package bench

import (
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/prometheus/procfs"

	"github.com/posnet/posnet/loadgen"
)

const mebibyte = 1 << 20

// usage is what the processes of this machine have used so far.
type usage struct {
	at                  time.Time
	nodes, own, machine float64 // seconds of processor time
	peakMemory          uint64  // bytes, of the largest node
}

func (n *network) readUsage() usage {
	n.b.Helper()
	u := usage{at: time.Now()}
	for _, p := range n.Nodes {
		if !p.IsRunning() {
			continue
		}
		process, err := procfs.NewProc(p.Pid())
		n.check(err)
		stat, err := process.Stat()
		n.check(err)
		status, err := process.NewStatus()
		n.check(err)
		u.nodes += stat.CPUTime()
		u.peakMemory = max(u.peakMemory, status.VmHWM)
	}
	self, err := procfs.Self()
	n.check(err)
	stat, err := self.Stat()
	n.check(err)
	u.own = stat.CPUTime()
	fs, err := procfs.NewDefaultFS()
	n.check(err)
	all, err := fs.Stat()
	n.check(err)
	cpu := all.CPUTotal
	u.machine = cpu.User + cpu.Nice + cpu.System + cpu.IRQ + cpu.SoftIRQ
	return u
}

// report reports what a load has used since before.
func (u usage) report(b *testing.B, before usage, s loadgen.Stats) {
	b.ReportMetric(1e6*(u.nodes-before.nodes)/float64(max(1, s.Committed)), "cpu-µs/record")
	u.reportBlocks(b, before, s.Blocks)
}

// reportBlocks reports what a number of blocks has used since before, and how busy the rest of the machine was.
func (u usage) reportBlocks(b *testing.B, before usage, blocks int) {
	nodes, own := u.nodes-before.nodes, u.own-before.own
	seconds := u.at.Sub(before.at).Seconds()

	b.ReportMetric(1e3*nodes/float64(blocks), "cpu-ms/block")
	b.ReportMetric(1e3*seconds/float64(blocks), "ms/block")
	b.ReportMetric(float64(u.peakMemory)/mebibyte, "peak-MiB")
	b.ReportMetric(max(0, u.machine-before.machine-nodes-own)/seconds, "other-cores")
}

func reportLatency(b *testing.B, h *hdrhistogram.Histogram) {
	b.ReportMetric(float64(h.ValueAtPercentile(50))/1000, "p50-ms")
	b.ReportMetric(float64(h.ValueAtPercentile(99))/1000, "p99-ms")
}
