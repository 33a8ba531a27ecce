package p2p

import "time"

// timeoutConfig contains the mesh's timeouts. Only tests use others than defaultTimeouts.
// Large networks multiply them by pacing.Factor.
type timeoutConfig struct {
	handshakeTimeout, heartbeatInterval, idleTimeout, writeTimeout time.Duration

	isPaced bool // both ends of the link have multiplied them
}

var defaultTimeouts = timeoutConfig{
	// Leaves room for all validators to connect to each other on one small machine; see maxDials.
	handshakeTimeout: 5 * time.Second,
	// Also how often a link checks that its peer is still allowed.
	heartbeatInterval: time.Second,
	// Twice the longest silence of a healthy peer, which omits one heartbeat after a message.
	idleTimeout: 4 * time.Second,
	// Limits a write to a peer that does not read. It is longer than idleTimeout, which detects a
	// peer that is gone.
	writeTimeout: 5 * time.Second,
}

// Limits of pending connections, whose handshake is not complete.
const (
	// maxHandshakeBytes limits what a peer sends during the handshake, about 2 kB normally. The
	// largest TLS record must fit, so that it can be rejected with a reason.
	maxHandshakeBytes = 32 << 10
	// maxHeaderBytes limits the header of the websocket request.
	maxHeaderBytes = 4 << 10
	// maxPending limits pending connections, so that unauthenticated clients cannot exhaust the
	// node's file descriptors. It allows both links of a hundred validators on one host.
	maxPending = 512
	// acceptRate is how many connections are accepted per second, after a burst of maxPending. A
	// TLS handshake takes about 0.2 ms of CPU time, so unauthenticated clients use at most a fifth
	// of a core.
	acceptRate = 1000
)

// Limits of a link.
const (
	// closeTimeout limits the write of the close frame.
	closeTimeout = 100 * time.Millisecond
	// maxReasonBytes limits a close frame's reason, including an ellipsis, to 123 bytes (RFC 6455, 5.5).
	maxReasonBytes = 120
)

// Buffer and batch sizes.
const (
	// batchBytes is the size of a write buffer and of a batch of small messages, so that a batch
	// takes one write.
	batchBytes = 64 << 10
	// readBufferBytes is enough for some votes. TLS buffers whole records anyway.
	readBufferBytes = 2 << 10
	// chunkBytes of a large message share one write deadline, which requires about 50 kB/s.
	chunkBytes = 256 << 10
	// entryHeaderBytes is the size of the kind and length before each payload.
	entryHeaderBytes = 1 + 4
)

type queueLimit struct{ messages, bytes int }

// isFull reports whether a queue with this content refuses a further message.
func (l queueLimit) isFull(messages, bytes, size int) bool {
	return messages > 0 && (messages >= l.messages || bytes+size > l.bytes)
}

// IsFull reports whether a link with this backlog is closed instead of taking a further message of size bytes.
func (k LinkKind) IsFull(messages, bytes, size int) bool {
	return queueLimits[k].isFull(messages, bytes, size)
}

// queueLimits limit a link's send queue, and separately what waits for it in the shaper. The link is closed when they
// are exceeded. An empty queue accepts any message.
var queueLimits = [...]queueLimit{
	// All votes of a hundred validators for ten heights; several proposals of
	// the largest size.
	VoteLink: {4096, 16 << 20},
	// The largest blocks response and seconds of gossip.
	BulkLink: {4096, 40 << 20},
}

// delayedLimit limits the messages that a Fault holds back on a link, in addition to queueLimits. With
// the longest delay of ten seconds it allows 26,000 messages and 13 MB per second, which is more than
// a node sends at full throughput.
var delayedLimit = queueLimit{1 << 18, 128 << 20}

// Delays between dials.
const (
	// minBackoff is short, for a peer that restarts; a failed dial takes about 0.1 ms.
	minBackoff = 50 * time.Millisecond
	// maxBackoff limits how long a peer that is back waits for a connection.
	maxBackoff = 2 * time.Second
	// stableLinkAge is the minimum age of a lost link for an immediate redial. Shorter links back
	// off, so that nodes that reject each other do not redial in a tight loop.
	stableLinkAge = maxBackoff
)
