package p2p

import (
	"encoding/binary"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/node/types"
)

// Traffic describes the bytes on one link. Its counters begin with the link, and all fields are 0 while that is down.
type Traffic struct {
	Offered int64 // bytes of all messages that this node has queued, and the framing of those that it has written
	// Backlog is the part of them that waits for the line, or that the peer's host has yet to acknowledge.
	// It omits what waits for a processor, for a simulated delay, or for a peer that does not read.
	Backlog int64

	Received int64 // complete messages from the peer
	Arriving int64 // bytes that have arrived of the next one
}

// Meter returns the traffic of a link. It is safe for concurrent use.
type Meter func(peer types.PublicKey, link LinkKind) Traffic

// NoTraffic is the Meter of links that carry each message at once.
func NoTraffic(types.PublicKey, LinkKind) Traffic { return Traffic{} }

// Traffic is a Meter. It costs two system calls.
func (m *Mesh) Traffic(peer types.PublicKey, kind LinkKind) Traffic {
	l := m.activeLink(peer, kind)
	if l == nil {
		return Traffic{}
	}

	backlog := m.shaper.backlog(l)
	if inSocket, isSending := socketBacklog(l.conn.Conn); isSending {
		restOfBatch := max(0, l.conn.announced.Load()-l.conn.written.Load())
		backlog += inSocket + restOfBatch + l.queue.dueBytes(l.peer.effectiveFault().Delay)
	}

	return Traffic{
		Offered: l.offered.Load() + l.conn.framing.Load(), Backlog: backlog,
		Received: l.received.Load(), Arriving: l.conn.arriving.Load(),
	}
}

// On a real line, a peer sees a long message arrive bit by bit. The shaper passes on only whole messages, so it shows the
// same progress in another way: a pong carries the number of bytes that have left. A heartbeat is an empty pong.

const (
	// progressInterval is the time between two such pongs on a link.
	progressInterval = 10 * time.Millisecond
	// progressBytes is the size of one on the wire, if it has no mask. It is no traffic of the modeled line.
	progressBytes = 28
)

// sendProgress sends the pong that the shaper has asked for, if any.
func (l *link) sendProgress() error {
	bytes := l.progress.Swap(0)
	if fault := l.peer.effectiveFault(); bytes == 0 || fault.Cut || fault.Disconnected {
		return nil
	}

	l.conn.announced.Add(progressBytes)
	l.wroteBatch, l.lastWrite = true, time.Now() // a heartbeat would deny the progress
	return l.ws.WriteControl(websocket.PongMessage, binary.BigEndian.AppendUint32(nil, bytes), l.lastWrite.Add(l.timeouts.writeTimeout))
}

// onPong keeps the bytes of the pong itself from counting as a part of a message.
func (l *link) onPong(payload string) error {
	var bytes uint32
	if len(payload) == 4 {
		bytes = binary.BigEndian.Uint32([]byte(payload))
	}

	l.conn.arriving.Store(int64(bytes))
	return nil
}
