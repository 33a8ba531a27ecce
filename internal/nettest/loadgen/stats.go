package loadgen

import (
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
)

// Stats describe an interval of a load.
type Stats struct {
	Blocks    int
	Committed int // records in these blocks
	Late      int // records that were committed after the end of the interval
	Sent      int // different records, since the load began
	InFlight  int // records sent and not committed
	Rejected  int // times that a node rejected a record because of overload, or because it was not ready
	// Latency is from when a record was due until its block was received, and
	// AcceptedLatency from when it was last sent. Both are in microseconds.
	Latency, AcceptedLatency *hdrhistogram.Histogram
	// LongestPause is the longest time without a block, also while records wait after the end of the interval.
	// It omits the time in which the generator did not run.
	LongestPause time.Duration
	// FellBehind marks latencies and a throughput that describe the generator, and not the network.
	FellBehind bool

	begin, end time.Time // end is zero while the interval lasts
	pauseBegin time.Time // the time of the last block, or else begin, plus the stalls since then
	lateness   lateness
}

// maxLatency is the longest latency that the histograms distinguish.
const maxLatency = 10 * time.Minute

func newStats(begin time.Time) Stats {
	histogram := func() *hdrhistogram.Histogram { return hdrhistogram.New(1, maxLatency.Microseconds(), 3) }
	return Stats{
		Latency: histogram(), AcceptedLatency: histogram(),
		begin: begin, pauseBegin: begin, lateness: lateness{lastHeartbeat: begin},
	}
}

// snapshot returns a copy that does not change.
func (s *Stats) snapshot(now time.Time, sent, inFlight int) Stats {
	out := *s
	out.Sent, out.InFlight = sent, inFlight
	out.Latency, out.AcceptedLatency = s.Latency.Clone(), s.AcceptedLatency.Clone()
	if out.end.IsZero() {
		out.end = now
	}

	pauseEnd := out.end
	if inFlight > 0 {
		pauseEnd = now
	}
	out.LongestPause = max(s.LongestPause, pauseEnd.Sub(s.pauseBegin))
	out.FellBehind = s.lateness.isExcessive(out.Duration())

	return out
}

// Duration is the length of the interval.
func (s Stats) Duration() time.Duration { return s.end.Sub(s.begin) }

// Throughput is the number of records committed per second. Count and time cover the whole interval, so a halt lowers it.
func (s Stats) Throughput() float64 {
	if s.Committed == 0 {
		return 0
	}
	return float64(s.Committed) / s.Duration().Seconds()
}

func (s *Stats) addBlock(now time.Time, committed int) {
	s.addHeartbeat(now) // after a stall, the block can precede the timer
	s.LongestPause = max(s.LongestPause, now.Sub(s.pauseBegin))
	s.pauseBegin = now

	if !s.end.IsZero() {
		s.Late += committed
		return
	}
	s.Blocks++
	s.Committed += committed
}

// addRecord records the latencies that begin in the interval, without the time in which the generator did not run.
func (s *Stats) addRecord(due, lastSent, now time.Time) {
	s.addHeartbeat(now)

	record := func(h *hdrhistogram.Histogram, from time.Time) {
		if !from.Before(s.begin) && (s.end.IsZero() || from.Before(s.end)) {
			latency := now.Sub(from) - s.lateness.stalledSince(from)
			_ = h.RecordValue(min(latency, maxLatency).Microseconds()) // within its range
		}
	}
	record(s.Latency, due)
	record(s.AcceptedLatency, lastSent)
}
