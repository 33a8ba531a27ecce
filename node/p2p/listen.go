package p2p

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"github.com/posnet/posnet/internal/basics/oserror"
	"github.com/posnet/posnet/internal/basics/serverlog"
	"github.com/posnet/posnet/node/internal/quota"
)

func listenTCP(address string) (net.Listener, error) {
	l, err := net.Listen("tcp", address)
	if oserror.IsAddressInUse(err) {
		return nil, oserror.AddressInUseError(
			fmt.Sprintf("p2p: %s is in use by another program: stop it, or set listen.p2p to a free port", address))
	}
	if err != nil {
		return nil, fmt.Errorf("p2p: cannot listen on %s: %w; listen.p2p must be host:port of this host", address, err)
	}
	return l, nil
}

// listen serves the port until the mesh closes.
func (m *Mesh) listen() {
	if err := m.server.Serve(tls.NewListener(m.listener, m.tls)); !errors.Is(err, http.ErrServerClosed) && m.ctx.Err() == nil {
		m.log.Error("p2p listener failed", "address", m.Addr(), "error", err)
	}
}

type connContextKey struct{}

func (m *Mesh) newServer() *http.Server {
	s := &http.Server{
		Handler:           http.HandlerFunc(m.handleUpgrade),
		ReadHeaderTimeout: m.timeouts.handshakeTimeout,
		ReadTimeout:       m.timeouts.handshakeTimeout,
		WriteTimeout:      m.timeouts.handshakeTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		ConnContext: func(ctx context.Context, c net.Conn) context.Context {
			return context.WithValue(ctx, connContextKey{}, c.(*tls.Conn).NetConn())
		},
	}
	s.SetKeepAlivesEnabled(false)
	serverlog.New(m.log).Attach(s)
	return s
}

func (m *Mesh) handleUpgrade(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != endpointPath || !websocket.IsWebSocketUpgrade(r) {
		http.Error(w, "this is a posnet p2p port: validators connect by websocket at "+endpointPath, http.StatusNotFound)
		return
	}
	key, err := peerKey(*r.TLS)
	if err != nil {
		http.Error(w, err.Error(), http.StatusForbidden)
		return
	}
	upgrader := websocket.Upgrader{
		HandshakeTimeout: m.timeouts.handshakeTimeout,
		ReadBufferSize:   readBufferBytes,
		WriteBufferSize:  batchBytes,
		WriteBufferPool:  &m.buffers,
	}
	ws, err := upgrader.Upgrade(w, r, m.upgradeHeader())
	if err != nil {
		return // Upgrade has sent an error response
	}
	l := m.newLink(r.Context().Value(connContextKey{}).(*conn), true)
	l.ws, l.key = ws, key
	l.timeouts = m.negotiateTimeouts(r.Header)
	if !m.spawn(func() { m.handleInbound(l) }) {
		l.close(errShuttingDown)
	}
}

func (m *Mesh) handleInbound(l *link) {
	l.setHandshakeDeadline()
	stop := context.AfterFunc(m.ctx, func() { l.close(errShuttingDown) })
	err := m.acceptHandshake(l)
	stop()
	if err == nil {
		m.runLink(l)
		return
	}
	if reason := sanitizeError(err); !isExpectedClose(reason) && m.ctx.Err() == nil {
		m.rejectedConns.Inc() // before closing, so that the peer sees the updated metric
		if r := (rejection{reason.Error(), time.Now().Unix() / 60}); m.lastRejection.Swap(r) != r {
			m.logClosed("connection rejected", reason, "from", l.conn.RemoteAddr().String())
		}
	}
	l.close(err)
}

// rejection is a reason for rejecting connections, and the minute in which it was logged. It is logged
// once per minute: a validator that joins the network dials many times until its peers know it.
type rejection struct {
	reason string
	minute int64
}

func (m *Mesh) logPendingLimit(remote net.Addr) {
	m.rejectedConns.Inc()
	m.log.Warn("connection rejected", "from", remote.String(), "error", "too many pending handshakes")
}

// conn is the TCP connection of a link.
type conn struct {
	net.Conn
	// idleTimeout limits each read once the link is confirmed. It starts with the read, so that a
	// slow Handler does not cause a timeout.
	idleTimeout time.Duration
	// handshakeBytes counts the bytes read during the handshake, at most maxHandshakeBytes.
	handshakeBytes int

	written   atomic.Int64 // bytes, including those of a write in progress
	announced atomic.Int64 // what written will be after the current batch, without its framing
	framing   atomic.Int64 // the part of written that was not announced
	arriving  atomic.Int64 // bytes that were read since the last complete message

	pending *quota.Share // while the handshake is not complete; nil if this node dialed
}

func (c *conn) Read(p []byte) (int, error) {
	if c.idleTimeout == 0 {
		return c.readHandshake(p)
	}

	// If this process was starved or suspended, the deadline can pass although data has arrived. A second
	// read finds it. Closing the link would add handshakes to the load of the host.
	rest := c.idleTimeout / 4
	n, err := c.readWithin(p, c.idleTimeout-rest)
	if n == 0 && errors.Is(err, os.ErrDeadlineExceeded) {
		return c.readWithin(p, rest)
	}

	return n, err
}

func (c *conn) readWithin(p []byte, timeout time.Duration) (int, error) {
	if err := c.Conn.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return 0, err
	}

	n, err := c.Conn.Read(p)
	c.arriving.Add(int64(n))
	return n, err
}

func (c *conn) Write(p []byte) (int, error) {
	if extra := c.written.Add(int64(len(p))) - c.announced.Load(); extra > 0 {
		c.announced.Add(extra)
		c.framing.Add(extra)
	}
	return c.Conn.Write(p)
}

var errHandshakeTooLarge = fmt.Errorf("not a posnet p2p port: handshake larger than %d bytes", maxHandshakeBytes)

func (c *conn) readHandshake(p []byte) (int, error) {
	if c.handshakeBytes >= maxHandshakeBytes {
		return 0, errHandshakeTooLarge
	}
	n, err := c.Conn.Read(p[:min(len(p), maxHandshakeBytes-c.handshakeBytes)])
	c.handshakeBytes += n
	return n, err
}

func (c *conn) Close() error {
	c.pending.Release()
	return c.Conn.Close()
}

// pendingLimiter is a listener with a limited accept rate. While too many handshakes are pending, a new
// connection replaces the oldest one of the address that has the most.
type pendingLimiter struct {
	net.Listener
	limiter  *rate.Limiter
	pending  *quota.Quota
	onReject func(remote net.Addr)
}

func newPendingLimiter(l net.Listener, onReject func(net.Addr)) *pendingLimiter {
	return &pendingLimiter{Listener: l, limiter: rate.NewLimiter(acceptRate, maxPending), pending: quota.New(maxPending, 0), onReject: onReject}
}

func (g *pendingLimiter) Accept() (net.Conn, error) {
	time.Sleep(g.limiter.Reserve().Delay())
	c, err := g.Listener.Accept()
	if err != nil {
		return nil, err
	}
	reject := func() {
		c.Close()
		g.onReject(c.RemoteAddr())
	}
	return &conn{Conn: c, pending: g.pending.Take(c.RemoteAddr().String(), 1, reject)}, nil
}
