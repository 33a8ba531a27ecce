package message

// Bandwidth says which bandwidths a node knows. It is empty in a network without any.
type Bandwidth struct {
	Hash string `json:"hash,omitempty"` // of the bandwidths of all nodes; each edit of them changes it
	// Uplink is absent if this node has no limit.
	Uplink *Uplink `json:"uplink,omitempty"`
}

// Uplink describes the line of a node with a bandwidth. Its counters begin at 0 when the node starts, and when it gets a limit
// after a time without one. Another value of the limit does not reset them.
type Uplink struct {
	BitsPerSecond uint64 `json:"bitsPerSecond"`

	// Since is when the counters began, and Time is when they were read. Both are by the node's own clock.
	Since Timestamp `json:"since"`
	Time  Timestamp `json:"time"`

	SentBytes uint64 `json:"sentBytes"` // with all framing
	// BusySeconds is how long the line was sending. Its growth, divided by that of Time, is the used share of the capacity.
	BusySeconds float64 `json:"busySeconds"`

	// LongestWaits has the waits that no later one has exceeded, the oldest first. So the longest wait since some time is that of
	// the first entry that has ended after it. A message that still waits counts as ending at Time.
	// Beyond 64 entries, similar ones are merged, which overstates the shorter wait.
	LongestWaits []UplinkWait `json:"longestWaits,omitempty"`
}

// UplinkWait is the time from when a message was queued until its last byte left the node, or its link ended.
type UplinkWait struct {
	End     Timestamp `json:"end"`
	Seconds float64   `json:"seconds"`
}
