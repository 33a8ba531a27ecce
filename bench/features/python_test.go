//go:build linux

package features

import (
	"testing"

	"github.com/posnet/posnet/internal/testkits/releasetest"
)

// pythonBaseline is the commit of 0.9.0, whose client opens a connection for each request.
const pythonBaseline = "7adb0370"

// BenchmarkPythonTransfer compares a transfer that does not wait, through a client with a URL, with one of the baseline.
// The ratio should be at most 0.7.
func BenchmarkPythonTransfer(b *testing.B) {
	const rounds, transfers = 10, 30

	url, _ := startNodes(b, newProgram(b), "--sample", "single", "--spec", "builder: {when: manual}")
	current, _ := startPython(b, "../..", url)
	baseline, _ := startPython(b, releasetest.Source(b, pythonBaseline), url)

	seconds := func(r reader) float64 {
		return secondsPerCall(b, func() { r(request{Op: "submit", Count: transfers}) }) / transfers
	}

	// The clients take turns, so that the growing pool and the load of the host affect both.
	var before, after float64
	for range rounds {
		before += seconds(baseline)
		after += seconds(current)
	}

	b.ReportMetric(0, "ns/op") // hides it
	b.ReportMetric(1000*after/rounds, "ms")
	b.ReportMetric(after/before, "now/0.9.0")
}
