package lifecycle

import "github.com/posnet/posnet/node/rpc/message"

// RecordsLostByRestart returns how many pending records a node does not get back. Peers send it theirs when it connects.
func RecordsLostByRestart(s message.Status) int {
	if s.Peers > 0 {
		return 0
	}
	return s.PoolSize + s.PoolQueued
}
