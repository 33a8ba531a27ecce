// Package pacing slows down the periodic messages of large networks.
//
// The number of links grows with the square of the number of nodes. With one heartbeat or status per
// link and second, a hundred idle validators would use more than a core. Their steps of consensus also take
// longer, and asking early for votes or blocks that are only late would slow them down further.
package pacing

const (
	// peersPerStep is about the number of periodic messages of one kind that a node sends per second.
	peersPerStep = 25
	// maxFactor limits how long a silent peer stays unnoticed, whatever the number of full nodes.
	maxFactor = 4
)

// Factor returns by how much a node with that many peers multiplies its intervals, and the timeouts that
// depend on them. For heartbeats and reports, the configured peers at the start count, so a later change of
// peers needs a restart to affect them. The waits for votes count the validators, and those for blocks the
// connected peers.
func Factor(peers int) int { return min(1+peers/peersPerStep, maxFactor) }
