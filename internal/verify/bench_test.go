//go:build unix

package verify_test

import (
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/internal/verify"
	"github.com/posnet/posnet/internal/verify/source"
)

// BenchmarkDataDir verifies a data directory with blocks of a thousand signed transfers. The CPU
// time per record does not depend on the load of the machine.
func BenchmarkDataDir(b *testing.B) {
	const blocks, records = 20, 1000
	made := testchain.TransferChain(blocks, records)
	dir := filepath.Join(b.TempDir(), "data")
	if err := made.WriteDataDir(dir); err != nil {
		b.Fatal(err)
	}
	f, err := source.OpenDataDir(dir)
	if err != nil {
		b.Fatal(err)
	}
	defer f.Close()
	before := processorTime(b)
	for b.Loop() {
		r, err := verify.Run(b.Context(), made.Genesis, []source.Source{f}, nil, nil)
		if err != nil || !r.Sound || r.Chains[0].Blocks != blocks {
			b.Fatal(r, err)
		}
	}
	reportRate(b, records*blocks, processorTime(b)-before)
}

// reportRate reports the records per second and the CPU time per record.
func reportRate(b *testing.B, records int, used time.Duration) {
	all := float64(b.N * records)
	b.ReportMetric(all/b.Elapsed().Seconds(), "records/s")
	b.ReportMetric(float64(used.Microseconds())/all, "cpu-µs/record")
}

// processorTime returns the CPU time of this process.
func processorTime(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
