package p2p

import (
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/node/types"
)

// heartbeatOffset is how long after a multiple of its interval a link considers a heartbeat. The statuses of a large
// network leave at those multiples, and make it unnecessary. It is a whole second, at which a node wakes up anyway.
const heartbeatOffset = time.Second

// untilHeartbeat returns the time until the link next considers a heartbeat. All links use the same instants, because
// waking an idle process costs more than a heartbeat.
func (l *link) untilHeartbeat() time.Duration {
	interval := l.timeouts.heartbeatInterval
	now := time.Now().Add(-heartbeatOffset)

	return now.Truncate(interval).Add(interval).Sub(now)
}

// needsHeartbeat reports whether the peer must get a sign of life before the next interval ends.
//
// Heartbeats are most of the work of a large idle network, so a paced link sends every second one. With an interval of 2 s,
// it sends one after 3.5 s of silence. It is then silent for at most 5.5 s, and the peer waits for 8 s.
func (l *link) needsHeartbeat() bool {
	if l.timeouts.isPaced {
		return time.Since(l.lastWrite) >= l.timeouts.heartbeatInterval*7/4
	}
	return !l.wroteBatch
}

// sendHeartbeat sends an unsolicited pong (RFC 6455, 5.5.3), which needs no response, unless earlier writes
// have shown that this node is alive. It closes the link if the peer is no longer allowed.
func (l *link) sendHeartbeat(allowed func(types.PublicKey) bool) error {
	if !allowed(l.peer.Key) {
		l.close(policyViolation("key %s is no longer a validator of this network or a configured peer", l.peer.Key.Short()))
		return nil
	}

	isNeeded := l.needsHeartbeat()
	l.wroteBatch = false
	if !isNeeded {
		return nil
	}

	l.lastWrite = time.Now()
	return l.ws.WriteControl(websocket.PongMessage, nil, l.lastWrite.Add(l.timeouts.writeTimeout))
}
