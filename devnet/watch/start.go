package watch

import "time"

// startTimeout limits the time in which a chain counts as starting because some validators have not
// started. Its status would report a lost quorum.
const startTimeout = 10 * time.Second

// hasStarted reports whether the status of a chain is meaningful, some time after its first poll.
func hasStarted(s *Snapshot, elapsed time.Duration) bool {
	online := s.Online()

	return online > 0 && (online == len(s.Nodes) || elapsed > startTimeout)
}
