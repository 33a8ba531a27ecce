package loadgen

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Stats describe an interval of a load.
type Stats struct {
	Blocks    int
	Committed int // records
	Sent      int // different records, since the load began
	InFlight  int // records sent and not committed
	Rejected  int // times that a node rejected a record because of overload, or because it was not ready
	// Latency is from when a record was due until its block was received, and
	// AcceptedLatency from when it was last sent. Both are in microseconds.
	Latency, AcceptedLatency *hdrhistogram.Histogram
	// LongestPause is the longest time between two blocks.
	LongestPause time.Duration

	begin, end  time.Time // end is zero while the interval lasts
	first, last time.Time // blocks
	inFirst     int       // records in the first block
}

// maxLatency is the longest latency that the histograms distinguish.
const maxLatency = 10 * time.Minute

func newStats(begin time.Time) Stats {
	histogram := func() *hdrhistogram.Histogram { return hdrhistogram.New(1, maxLatency.Microseconds(), 3) }
	return Stats{Latency: histogram(), AcceptedLatency: histogram(), begin: begin}
}

// snapshot returns a copy that does not change.
func (s *Stats) snapshot() Stats {
	out := *s
	out.Latency, out.AcceptedLatency = s.Latency.Clone(), s.AcceptedLatency.Clone()
	if out.end.IsZero() {
		out.end = time.Now()
	}
	out.LongestPause = max(s.LongestPause, out.end.Sub(s.lastBlock()))
	return out
}

// Duration is the length of the interval.
func (s Stats) Duration() time.Duration { return s.end.Sub(s.begin) }

// Throughput is the number of records committed per second. It counts from the first block
// to the last one, so that it does not depend on when within a block the interval began.
func (s Stats) Throughput() float64 {
	if s.Blocks < 2 {
		return 0
	}
	return float64(s.Committed-s.inFirst) / s.last.Sub(s.first).Seconds()
}

func (s *Stats) lastBlock() time.Time {
	if s.last.IsZero() {
		return s.begin
	}
	return s.last
}

func (s *Stats) addBlock(now time.Time, committed int) {
	if !s.end.IsZero() {
		return
	}
	if s.Blocks == 0 {
		s.first, s.inFirst = now, committed
	}
	s.LongestPause = max(s.LongestPause, now.Sub(s.lastBlock()))
	s.last = now
	s.Blocks++
	s.Committed += committed
}

// addRecord records the latencies that begin in the interval.
func (s *Stats) addRecord(due, lastSent, now time.Time) {
	record := func(h *hdrhistogram.Histogram, from time.Time) {
		if !from.Before(s.begin) && (s.end.IsZero() || from.Before(s.end)) {
			_ = h.RecordValue(min(now.Sub(from), maxLatency).Microseconds()) // within its range
		}
	}
	record(s.Latency, due)
	record(s.AcceptedLatency, lastSent)
}
