package load

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/posnet/posnet/internal/nettest/loadgen"
)

func TestReportAccountsForEachTransfer(t *testing.T) {
	stats := loadgen.Stats{Sent: 10, InFlight: 3, Late: 6, Rejected: 2, Blocks: 4, Latency: hdrhistogram.New(1, 1000, 1)}

	want := report{Sent: 10, Committed: 7, CommittedLater: 6, Accounted: true, Rejections: 2, Rate: 50, Blocks: 4}
	if got := newReport(stats, 50, time.Minute, nil); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestReportOfALateGeneratorHasNoLatencies(t *testing.T) {
	for _, isBehind := range []bool{false, true} {
		stats := loadgen.Stats{Latency: hdrhistogram.New(1, 1_000_000, 3), FellBehind: isBehind}
		if err := stats.Latency.RecordValue(123_000); err != nil {
			t.Fatal(err)
		}
		r := newReport(stats, 50, time.Minute, nil)

		var text strings.Builder
		if err := r.print(&text); err != nil {
			t.Fatal(err)
		}
		encoded, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}

		if strings.Contains(text.String(), "p50 123ms") == isBehind || strings.Contains(text.String(), "generator") != isBehind {
			t.Errorf("FellBehind is %v, and the text is:\n%s", isBehind, &text)
		}
		if strings.Contains(string(encoded), "latencySeconds") == isBehind || r.GeneratorFellBehind != isBehind {
			t.Errorf("FellBehind is %v, and the JSON is %s", isBehind, encoded)
		}
	}
}
