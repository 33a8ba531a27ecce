package rpc

import (
	"bufio"
	"net"
	"sync"
	"time"
)

// Corking combines the small writes of a connection. A websocket writes each message separately, and at thousands of
// responses per second the system calls would dominate.

// maxBufferedBytes is the size of the write buffer. Writing so much costs little more than a system
// call itself.
const maxBufferedBytes = 16 << 10

// corkConn is a connection that can buffer its writes.
type corkConn struct {
	net.Conn
	IdleTimeout time.Duration // limits each read; 0: no limit

	mu     sync.Mutex
	corked bool
	buffer *bufio.Writer // empty unless corked
}

// newCorkConn wraps a connection. It does not buffer until Cork.
func newCorkConn(c net.Conn) *corkConn {
	return &corkConn{Conn: c, buffer: bufio.NewWriterSize(c, maxBufferedBytes)}
}

func (c *corkConn) Read(b []byte) (int, error) {
	if c.IdleTimeout > 0 {
		if err := c.SetReadDeadline(time.Now().Add(c.IdleTimeout)); err != nil {
			return 0, err
		}
	}
	return c.Conn.Read(b)
}

// Cork buffers writes until Uncork, or until the buffer is full.
func (c *corkConn) Cork() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.corked = true
}

// Uncork sends the buffered bytes and stops buffering. The error may be that of an earlier write.
func (c *corkConn) Uncork() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.corked = false
	return c.buffer.Flush()
}

func (c *corkConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, err := c.buffer.Write(b)
	if err == nil && !c.corked {
		err = c.buffer.Flush()
	}
	return n, err
}

// corkListener wraps the connections of another listener.
type corkListener struct{ net.Listener }

// Accept implements net.Listener.
func (l corkListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return newCorkConn(c), nil
}
