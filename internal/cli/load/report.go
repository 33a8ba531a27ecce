package load

import (
	"fmt"
	"io"
	"time"

	"github.com/posnet/posnet/internal/nettest/loadgen"
)

type report struct {
	Seconds        float64 `json:"seconds"`
	Sent           int     `json:"sent"`           // different records
	Committed      int     `json:"committed"`      // of these
	CommittedLater int     `json:"committedLater"` // of those, after the end of the load
	Unsent         int     `json:"unsent"`         // records that the rate required in addition to sent
	Accounted      bool    `json:"accounted"`      // each record was committed exactly once
	Rejections     int     `json:"rejections"`
	Rate           int     `json:"rate"`       // wanted records per second
	Throughput     float64 `json:"throughput"` // records that were committed during the load, per second
	Blocks         int     `json:"blocks"`

	LongestPauseSeconds float64     `json:"longestPauseSeconds"`     // without a block, until the last record is committed
	LatencySeconds      percentiles `json:"latencySeconds,omitzero"` // absent if the generator fell behind

	// GeneratorFellBehind marks numbers that describe this command, and not the network.
	GeneratorFellBehind bool `json:"generatorFellBehind,omitempty"`
}

type percentiles struct {
	P50 float64 `json:"p50"`
	P90 float64 `json:"p90"`
	P99 float64 `json:"p99"`
	Max float64 `json:"max"`
}

func newReport(s loadgen.Stats, rate int, planned time.Duration, err error) report {
	seconds := s.Duration().Seconds()
	due := int(float64(rate) * min(seconds, planned.Seconds())) // a stall can delay the end

	r := report{
		Seconds: seconds, Sent: s.Sent, Committed: s.Sent - s.InFlight, CommittedLater: s.Late, Unsent: max(0, due-s.Sent),
		Accounted: err == nil, Rejections: s.Rejected,
		Rate: rate, Throughput: s.Throughput(), Blocks: s.Blocks, LongestPauseSeconds: s.LongestPause.Seconds(),
		GeneratorFellBehind: s.FellBehind,
	}
	if !r.GeneratorFellBehind {
		r.LatencySeconds = percentiles{latency(s, 50).Seconds(), latency(s, 90).Seconds(), latency(s, 99).Seconds(), latency(s, 100).Seconds()}
	}

	return r
}

func latency(s loadgen.Stats, percentile float64) time.Duration {
	return (time.Duration(s.Latency.ValueAtPercentile(percentile)) * time.Microsecond).Round(time.Millisecond)
}

func (r report) print(out io.Writer) error {
	accounting := "each committed exactly once"
	if !r.Accounted {
		accounting = fmt.Sprintf("FAILED with %d committed", r.Committed)
	}
	duration := func(seconds float64) time.Duration {
		return time.Duration(seconds * float64(time.Second)).Round(time.Millisecond)
	}

	l := r.LatencySeconds
	latencies := fmt.Sprintf("p50 %v  p90 %v  p99 %v  max %v", duration(l.P50), duration(l.P90), duration(l.P99), duration(l.Max))
	if r.GeneratorFellBehind {
		latencies = "unknown, because the load generator fell behind: give this command more processor time, or lower --rate"
	}

	const format = `%d transfers in %v: %s
rate        %.1f of %d per second, in %d blocks, longest pause %v
shortfall   %d committed after the end, %d never sent
latency     %s
rejections  %d
`
	_, err := fmt.Fprintf(out, format,
		r.Sent, duration(r.Seconds).Round(time.Second), accounting,
		r.Throughput, r.Rate, r.Blocks, duration(r.LongestPauseSeconds),
		r.CommittedLater, r.Unsent,
		latencies,
		r.Rejections)
	return err
}
