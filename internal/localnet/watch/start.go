package watch

import "time"

const (
	// startTimeout limits the time in which a chain counts as starting because some validators have not
	// started. Its status would report a lost quorum.
	startTimeout = 10 * time.Second
	// progressTimeout extends that time after each new node or connection. A hundred validators need half a minute.
	progressTimeout = startTimeout - 3*time.Second
	// connectTimeout is the same once all nodes respond, since a fault can keep them from connecting. It also applies once
	// those that respond are connected to each other, and to no other node.
	connectTimeout = time.Second
)

// startProgress follows the start of one chain.
type startProgress struct {
	steps   int           // the most nodes and ends of connections that a poll has found
	grownAt time.Duration // since the first poll
}

// hasStarted takes the next snapshot, some time after the first. It reports whether its status is meaningful.
func (p *startProgress) hasStarted(s *Snapshot, elapsed time.Duration) bool {
	online := s.Online()
	open, all := s.Connections()
	if steps := online + open; steps > p.steps {
		p.steps, p.grownAt = steps, elapsed
	}
	withoutProgress := elapsed - p.grownAt

	switch online {
	case 0:
		return false
	case len(s.Nodes):
		return open >= all || withoutProgress > connectTimeout
	}

	timeout := progressTimeout
	if othersAreDown := open == online*(online-1); othersAreDown {
		timeout = connectTimeout
	}
	return elapsed > startTimeout && withoutProgress > timeout
}

// Connections returns how many peers the nodes report together, and how many they have when all are connected.
func (s *Snapshot) Connections() (open, all int) {
	if s.Polled != nil {
		for _, status := range s.Polled.Statuses() {
			open += status.Peers
		}
	}

	return open, len(s.Nodes) * (len(s.Nodes) - 1)
}
