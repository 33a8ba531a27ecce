package transfers

import "time"

// lateAfter is the delay from which a transfer is late. It exceeds the pauses of the drivers, and the 100 ms
// for which a CPU limit can suspend a process that keeps up.
const lateAfter = 250 * time.Millisecond

// lateness counts the transfers that the generator delays by its own fault: it does not run, or signs too slowly.
//
// The network pushes back if a transfer is due and cannot be sent: all senders wait for responses or after rejections,
// or too many transfers are in flight. The whole time until the next attempt then counts against the network.
// A transfer is late if it would wait too long even without all that time. For example, with 2 s of pushback since
// the backlog was last empty, a transfer is late when it is unsent after 2.25 s.
type lateness struct {
	count int64
	next  int64 // number of the first transfer that has not been counted

	updated      time.Time
	isPushedBack bool          // at the last attempt to send
	pushback     time.Duration // since the backlog was last empty
}

// countLate adds the unsent transfers that have become late.
func (s *stats) countLate(now time.Time) {
	l := &s.late
	if l.isPushedBack {
		l.pushback += now.Sub(l.updated)
	}
	l.updated = now

	first := max(l.next, s.totals.Sent)
	l.next = max(first, s.dueCount(now.Add(-l.pushback-lateAfter)))
	l.count += l.next - first
}

// addAttempt records whether the generator has found a request to send.
func (s *stats) addAttempt(hasRequest bool, now time.Time) {
	hasBacklog := s.totals.Sent < s.dueCount(now)

	s.late.isPushedBack = hasBacklog && !hasRequest
	if !hasBacklog {
		s.late.pushback = 0
	}
}
