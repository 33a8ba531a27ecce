package loadgen

// A generator that lacks processor time sends its transfers late, and sees blocks late. Both look like a slow network.
// So it measures its own delays, in two ways that do not depend on the network: by a heartbeat, and by the time for signing.

import (
	"slices"
	"time"
)

const (
	// heartbeatInterval is how often a generator notes that it runs.
	heartbeatInterval = 50 * time.Millisecond
	// lateAfter is the delay from which a generator is late. It exceeds the 100 ms for which a CPU limit can suspend a process.
	lateAfter = 250 * time.Millisecond

	// A generator has fallen behind after one stall above maxStall. So it has if it was late for more than that in all, and for
	// more than maxLatePercent of the load. Tests have the same tolerance for that sum.
	maxStall       = time.Second
	maxLatePercent = 5
)

// lateness is the time that a generator has lost by its own fault.
type lateness struct {
	lastHeartbeat         time.Time
	stalls                []stall // the oldest first; each takes more than lateAfter, so there are few
	stalled, longestStall time.Duration

	signingLag  time.Duration // how far signing alone has put the generator behind its timetable
	slowSigning time.Duration // the part of the timetable in which that lag exceeded lateAfter
}

// stall is a time in which the generator did not run.
type stall struct{ begin, end time.Time }

// stalledSince returns how long the generator has not run since some time.
func (l lateness) stalledSince(since time.Time) (sum time.Duration) {
	for _, s := range slices.Backward(l.stalls) {
		if !s.end.After(since) {
			break
		}
		sum += min(s.end.Sub(s.begin), s.end.Sub(since))
	}
	return sum
}

// addHeartbeat records that the generator runs. A stall before it is no part of a pause, because blocks may have arrived meanwhile.
func (s *Stats) addHeartbeat(now time.Time) {
	l := &s.lateness
	gap := now.Sub(l.lastHeartbeat)
	l.lastHeartbeat = now

	if gap > lateAfter {
		l.stalls = append(l.stalls, stall{now.Add(-gap), now})
		l.stalled += gap
		l.longestStall = max(l.longestStall, gap)
		s.pauseBegin = s.pauseBegin.Add(gap)
	}
}

// addSigning records how long the signatures of a request took, and how much time the rate allows for it.
func (s *Stats) addSigning(took, allowed time.Duration) {
	l := &s.lateness
	l.signingLag = max(0, l.signingLag+took-allowed)

	if l.signingLag > lateAfter {
		l.slowSigning += max(took, allowed)
	}
}

// isExcessive reports whether the generator has fallen behind in a load of some duration.
func (l lateness) isExcessive(duration time.Duration) bool {
	late := max(l.stalled, l.slowSigning) // both can include the same stall
	tolerance := max(maxStall, duration*maxLatePercent/100)

	return l.longestStall > maxStall || late > tolerance
}
