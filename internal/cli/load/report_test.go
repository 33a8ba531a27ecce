package load

import (
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/posnet/posnet/internal/nettest/loadgen"
)

func TestReportAccountsForEachTransfer(t *testing.T) {
	stats := loadgen.Stats{Sent: 10, InFlight: 3, Late: 6, Rejected: 2, Blocks: 4, Latency: hdrhistogram.New(1, 1000, 1)}

	want := report{Sent: 10, Committed: 7, CommittedLater: 6, Accounted: true, Rejections: 2, Rate: 50, Blocks: 4}
	if got := newReport(stats, 50, nil); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
