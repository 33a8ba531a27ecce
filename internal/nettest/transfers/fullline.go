package transfers

// A node whose line is full refuses transfers with LineFull. For some time, its sender then behaves differently:
//
//   - It sends small requests. A node accepts a request whole, and 200 large transfers would fill a slow line for ten seconds.
//   - It stays at that node while its oldest transfers commit, however long they have waited. The other lines are probably full,
//     too, and senders that move would crowd at one node.

import "time"

const (
	// fullLineMemory is how long after such a refusal that holds.
	fullLineMemory = 30 * time.Second
	// fullLineRequestBytes fits two transfers with the most data that a network can allow.
	fullLineRequestBytes = 8_600
	// transferBytes is about the size of a transfer without data.
	transferBytes = 200
)

func (s *sender) hasFullLine(now time.Time) bool { return now.Sub(s.lastFullLine) < fullLineMemory }

// requestLimit returns how many transfers a sender may put into its next request, up to limit.
func (k *tracker) requestLimit(s *sender, limit int, now time.Time) int {
	if !s.hasFullLine(now) {
		return limit
	}
	return min(limit, max(1, fullLineRequestBytes/(transferBytes+k.dataBytes)))
}

// waitAtNode returns how long a sender with pending transfers has waited for its node.
func (s *sender) waitAtNode(now time.Time) time.Duration {
	wait := min(now.Sub(s.pending[0].firstSent), now.Sub(s.nodeSince))
	if s.hasFullLine(now) {
		return min(wait, now.Sub(s.lastCommit))
	}
	return wait
}
