package nodemonitor

import (
	"sync"
	"time"
)

// resetBackoff is how long a node must not close a connection until it can hasten the polls of its network again.
const resetBackoff = time.Minute

// resetHistory tells a node that has stopped from one that keeps closing its connections. The first reset causes a poll
// at once, so that the status shows a crash. If each one did, the node and its neighbors would be polled ten times a
// second. So a second reset starts a backoff, during which the node gets only the regular polls.
//
// It is safe for concurrent use.
type resetHistory struct {
	mu         sync.Mutex
	last       time.Time
	isRepeated bool // the last reset was within resetBackoff of the one before
}

func (h *resetHistory) record(now time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.isRepeated = now.Sub(h.last) < resetBackoff
	h.last = now
}

func (h *resetHistory) isInBackoff(now time.Time) bool {
	h.mu.Lock()
	defer h.mu.Unlock()

	return h.isRepeated && now.Sub(h.last) < resetBackoff
}

// reportReset is called when a node has closed its connection.
func (p *Poller) reportReset(c *connection) {
	now := p.now()
	c.resets.record(now)

	isMuted := p.hasBackoff && c.resets.isInBackoff(now)
	if !isMuted {
		p.options.OnDisconnect()
	}
}

// nodesInBackoff returns the names of the nodes that keep closing their connections.
func (p *Poller) nodesInBackoff() (names []string) {
	now := p.now()
	for n, c := range p.connections {
		if c.resets.isInBackoff(now) {
			names = append(names, n.Name)
		}
	}
	return names
}
