package bench

import (
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/prometheus/procfs"

	"github.com/posnet/posnet/node/config"
)

const mebibyte = 1 << 20

// measuredNode is a node that runs.
type measuredNode struct {
	pid    int
	config *config.Config
}

// usage is what the processes of this machine have used so far.
type usage struct {
	at                  time.Time
	nodes, own, machine float64 // seconds of processor time
	peakMemory          uint64  // bytes, of the largest node
	pss                 uint64  // bytes, of all nodes together; a page that they share counts once
	reads, writes       uint64  // system calls of the nodes
	switches            uint64  // context switches of the machine
}

func readUsage(b *testing.B, nodes []measuredNode) usage {
	b.Helper()

	u := usage{at: time.Now()}
	for _, node := range nodes {
		u.addNode(b, node.pid)
	}

	self, err := procfs.Self()
	check(b, err)
	stat, err := self.Stat()
	check(b, err)
	u.own = stat.CPUTime()

	fs, err := procfs.NewDefaultFS()
	check(b, err)
	all, err := fs.Stat()
	check(b, err)
	cpu := all.CPUTotal
	u.machine = cpu.User + cpu.Nice + cpu.System + cpu.IRQ + cpu.SoftIRQ
	u.switches = all.ContextSwitches

	return u
}

func (u *usage) addNode(b *testing.B, pid int) {
	process, err := procfs.NewProc(pid)
	check(b, err)

	stat, err := process.Stat()
	check(b, err)
	u.nodes += stat.CPUTime()

	status, err := process.NewStatus()
	check(b, err)
	u.peakMemory = max(u.peakMemory, status.VmHWM)

	memory, err := process.ProcSMapsRollup()
	check(b, err)
	u.pss += memory.Pss

	calls, err := process.IO()
	check(b, err)
	u.reads += calls.SyscR
	u.writes += calls.SyscW
}

// report reports what blocks and their records have used since before, and how busy the rest of the machine was.
func (u usage) report(b *testing.B, before usage, blocks, records int) {
	nodes, own := u.nodes-before.nodes, u.own-before.own
	seconds := u.at.Sub(before.at).Seconds()

	if records > 0 {
		b.ReportMetric(1e6*nodes/float64(records), "cpu-µs/record")
	}
	b.ReportMetric(1e3*nodes/float64(blocks), "cpu-ms/block")
	b.ReportMetric(1e3*seconds/float64(blocks), "ms/block")
	b.ReportMetric(float64(u.peakMemory)/mebibyte, "peak-MiB")
	b.ReportMetric(float64(u.pss)/mebibyte, "pss-MiB")
	b.ReportMetric(max(0, u.machine-before.machine-nodes-own)/seconds, "other-cores")

	reportCount(b, "reads", float64(u.reads-before.reads), float64(blocks), float64(records))
	reportCount(b, "writes", float64(u.writes-before.writes), float64(blocks), float64(records))
	reportCount(b, "switches", float64(u.switches-before.switches), float64(blocks), float64(records))
}

func reportLatency(b *testing.B, h *hdrhistogram.Histogram) {
	b.ReportMetric(float64(h.ValueAtPercentile(50))/1000, "p50-ms")
	b.ReportMetric(float64(h.ValueAtPercentile(99))/1000, "p99-ms")
}
