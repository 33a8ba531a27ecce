package p2p

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/basics/pause"
)

const endpointPath = "/p2p"

type backoff struct{ step time.Duration }

func (b *backoff) reset() { b.step = 0 }

// next returns a delay that doubles from minBackoff to maxBackoff. It has up to 50 % random jitter, so
// that two nodes do not keep dialing simultaneously.
func (b *backoff) next() time.Duration {
	b.step = min(max(2*b.step, minBackoff), maxBackoff)
	return b.step/2 + rand.N(b.step/2)
}

// maintainLink dials a configured peer whenever the link is down, until ctx ends.
func (m *Mesh) maintainLink(ctx context.Context, p Peer, kind LinkKind) {
	var pace backoff
	var delay time.Duration
	for pause.For(ctx, delay) {
		l := m.activeLink(p.Key, kind)
		if l == nil {
			var err error
			if l, err = m.dial(ctx, p, kind); err != nil {
				m.logDialError(ctx, p, kind, err)
				delay = pace.next()
				continue
			}
		}

		select {
		case <-l.readerDone:
		case <-ctx.Done():
			return
		}
		delay = m.redialDelay(l, &pace)
	}
}

// redialDelay returns the delay before a lost link is dialed again. After a stable link the node
// with the smaller key redials at once; the other waits, so that they do not dial simultaneously.
func (m *Mesh) redialDelay(l *link, pace *backoff) time.Duration {
	if time.Since(l.connectedAt) >= stableLinkAge {
		pace.reset()
		if m.hasSmallerKey(l.key) {
			return 0
		}
	}
	return pace.next()
}

// dial makes one attempt. The returned link is registered and running.
func (m *Mesh) dial(ctx context.Context, p Peer, kind LinkKind) (*link, error) {
	slot, err := m.dialSlots.acquire(ctx)
	if err != nil {
		return nil, err
	}
	defer slot.release()

	if l := m.activeLink(p.Key, kind); l != nil { // the peer has dialed meanwhile
		return l, nil
	}

	l, err := m.connect(ctx, p.Address, slot.connected)
	if err != nil {
		return nil, err
	}
	stop := context.AfterFunc(ctx, func() { l.conn.Close() })
	defer stop()
	if err := m.initiateHandshake(l, p, kind); err != nil {
		l.close(err)
		return nil, err
	}
	m.wg.Go(func() { m.runLink(l) })
	return l, nil
}

// connect opens a connection, and calls connected between TCP and TLS. The handshake of the link follows.
func (m *Mesh) connect(ctx context.Context, address string, connected func()) (*link, error) {
	// The websocket library ignores the end of ctx while it waits for the HTTP response.
	stop := func() bool { return false }
	defer func() { stop() }()

	var l *link
	d := websocket.Dialer{
		HandshakeTimeout: m.timeouts.handshakeTimeout,
		ReadBufferSize:   readBufferBytes,
		WriteBufferSize:  batchBytes,
		WriteBufferPool:  &m.buffers,
		TLSClientConfig:  m.tls,
		NetDialContext: func(dialCtx context.Context, network, address string) (net.Conn, error) {
			c, err := m.config.Dial(dialCtx, network, address)
			if err != nil {
				return nil, err
			}

			connected()
			stop = context.AfterFunc(ctx, func() { c.Close() })
			l = m.newLink(&conn{Conn: c}, false)
			return l.conn, nil
		},
	}
	ws, response, err := d.DialContext(ctx, "wss://"+address+endpointPath, m.upgradeHeader())
	if errors.Is(err, websocket.ErrBadHandshake) && response != nil {
		return nil, fmt.Errorf("%s is not a posnet p2p port: HTTP status %.64q", address, response.Status)
	}
	var plain tls.RecordHeaderError
	if errors.As(err, &plain) {
		return nil, fmt.Errorf("%s is not a posnet p2p port: no TLS", address)
	}
	if err != nil {
		return nil, err
	}
	l.ws = ws
	l.timeouts = m.negotiateTimeouts(response.Header)
	l.key, err = peerKey(ws.NetConn().(*tls.Conn).ConnectionState())
	l.setHandshakeDeadline()
	return l, err
}

// logDialError records a dial error and logs it if it changed: protocol errors as warnings, an
// unreachable peer as info.
func (m *Mesh) logDialError(ctx context.Context, p Peer, kind LinkKind, err error) {
	err = sanitizeError(err)
	if isExpectedClose(err) || ctx.Err() != nil {
		return
	}
	m.mu.Lock()
	known := m.peers[p.Key]
	isNew := known != nil && !known.links.bothUp() && known.lastError != err.Error()
	if isNew {
		known.lastError = err.Error()
	}
	m.mu.Unlock()
	level := slog.LevelInfo
	if isProtocolError(err) {
		level = slog.LevelWarn
	}
	if isNew {
		m.log.Log(ctx, level, "cannot connect to peer", "peer", p.Name, "key", p.Key.Short(), "address", p.Address, "link", kind, "error", err)
	}
}
