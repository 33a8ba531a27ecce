package virtualtest

import (
	"bytes"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// bufferBytes is how much one end can write while the other does not read. It is small, so that a test fills it soon.
const bufferBytes = 64 << 10

// conn is one end of a connection. Unlike net.Pipe, it has a buffer and can be half closed, like TCP.
type conn struct {
	address net.Addr
	peer    *conn

	changed       *sync.Cond // shared by both ends; its lock guards the fields below
	received      bytes.Buffer
	closed        bool
	writeClosed   bool
	readDeadline  deadline
	writeDeadline deadline
}

type deadline struct {
	at    time.Time
	timer *time.Timer // wakes the waiting calls
}

func (d *deadline) hasPassed() bool { return !d.at.IsZero() && !time.Now().Before(d.at) }

func newConns(clientAddress, serverAddress net.Addr) (client, server *conn) {
	changed := sync.NewCond(new(sync.Mutex))
	client = &conn{address: clientAddress, changed: changed}
	server = &conn{address: serverAddress, changed: changed, peer: client}
	client.peer = server

	return client, server
}

func (c *conn) Read(p []byte) (int, error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()

	for {
		switch {
		case c.closed:
			return 0, c.opError("read", net.ErrClosed)
		case c.readDeadline.hasPassed():
			return 0, c.opError("read", os.ErrDeadlineExceeded)
		case c.received.Len() > 0 || len(p) == 0:
			c.changed.Broadcast()
			return c.received.Read(p)
		case c.peer.writeClosed:
			return 0, io.EOF
		}

		c.changed.Wait()
	}
}

func (c *conn) Write(p []byte) (written int, err error) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()

	for {
		switch {
		case c.closed:
			return written, c.opError("write", net.ErrClosed)
		case c.writeDeadline.hasPassed():
			return written, c.opError("write", os.ErrDeadlineExceeded)
		case c.writeClosed || c.peer.closed:
			return written, c.opError("write", syscall.EPIPE)
		}

		if n := min(len(p)-written, bufferBytes-c.peer.received.Len()); n > 0 {
			c.peer.received.Write(p[written : written+n])
			written += n
			c.changed.Broadcast()
		}
		if written == len(p) {
			return written, nil
		}

		c.changed.Wait()
	}
}

func (c *conn) opError(op string, err error) error {
	return &net.OpError{Op: op, Net: "tcp", Source: c.address, Addr: c.peer.address, Err: err}
}

// update changes the state of the connection, and wakes the waiting calls.
func (c *conn) update(change func()) {
	c.changed.L.Lock()
	defer c.changed.L.Unlock()

	change()
	c.changed.Broadcast()
}

func (c *conn) Close() error {
	c.update(func() { c.closed, c.writeClosed = true, true })
	return c.SetDeadline(time.Time{})
}

func (c *conn) CloseWrite() error {
	c.update(func() { c.writeClosed = true })
	return nil
}

func (c *conn) setDeadline(d *deadline, at time.Time) {
	c.update(func() {
		if d.timer != nil {
			d.timer.Stop()
		}

		*d = deadline{at: at}
		if time.Until(at) > 0 {
			d.timer = time.AfterFunc(time.Until(at), func() { c.update(func() {}) })
		}
	})
}

func (c *conn) SetDeadline(at time.Time) error {
	c.setDeadline(&c.readDeadline, at)
	c.setDeadline(&c.writeDeadline, at)
	return nil
}

func (c *conn) SetReadDeadline(at time.Time) error {
	c.setDeadline(&c.readDeadline, at)
	return nil
}

func (c *conn) SetWriteDeadline(at time.Time) error {
	c.setDeadline(&c.writeDeadline, at)
	return nil
}

func (c *conn) LocalAddr() net.Addr  { return c.address }
func (c *conn) RemoteAddr() net.Addr { return c.peer.address }
