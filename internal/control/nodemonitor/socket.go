package nodemonitor

import (
	"bytes"
	"context"
	"errors"
	"math"
	"net"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/control/inspect"
	"github.com/posnet/posnet/internal/control/poll"
	"github.com/posnet/posnet/node/rpc/message"
)

// maxHandshakeBytes limits the headers of a response, which the library would read without a limit. A node sends 200.
const maxHandshakeBytes = 16 << 10

// Package inspect compares no responses if a driver lacks these.
var (
	_ inspect.Connector = transport{}
	_ inspect.Caller    = nodeClient{}
)

// Connect implements inspect.Connector. The context of PollLedger limits its time.
func (t transport) Connect(ctx context.Context, n *poll.Node, use func(inspect.Socket)) {
	stream := &limitedConn{left: maxHandshakeBytes}
	stop := func() bool { return false }
	defer func() { stop() }()

	// The library ignores a cancellation, both in the handshake and in a read.
	dialer := websocket.Dialer{NetDialContext: func(_ context.Context, network, address string) (_ net.Conn, err error) {
		if stream.Conn, err = new(net.Dialer).DialContext(ctx, network, address); err != nil {
			return nil, err
		}
		stop = context.AfterFunc(ctx, func() { _ = stream.Close() })

		return stream, nil
	}}

	conn, _, err := dialer.DialContext(ctx, "ws://"+n.Address+"/ws", nil) //nolint:bodyclose // it needs no closing
	if err != nil {
		return
	}
	defer conn.Close()

	limits := t.poller.limits(listLimits)
	conn.SetReadLimit(int64(limits.Bytes))
	stream.left = math.MaxInt

	use(socket{conn: conn, ctx: ctx, limits: limits})
}

// limitedConn fails after it has read a number of bytes.
type limitedConn struct {
	net.Conn
	left int
}

func (c *limitedConn) Read(p []byte) (int, error) {
	if c.left <= 0 {
		return 0, inspect.ErrTooLarge
	}

	n, err := c.Conn.Read(p)
	c.left -= n
	return n, err
}

// socket implements inspect.Socket. Package client does not return the frames as they were sent.
type socket struct {
	conn   *websocket.Conn
	ctx    context.Context // closes the connection when it ends
	limits client.Limits   // zero: none
}

var errSocketTimeout = errors.New("it has not responded in time")

func (s socket) Send(r message.Request) error { return s.explain(s.conn.WriteJSON(r)) }

func (s socket) Receive() ([]byte, error) {
	_, frame, err := s.conn.ReadMessage()

	values := bytes.Count(frame, []byte(",")) + bytes.Count(frame, []byte("{")) + bytes.Count(frame, []byte("["))
	if s.limits.Values > 0 && values > s.limits.Values {
		return nil, inspect.ErrTooLarge
	}

	return frame, s.explain(err)
}

func (s socket) explain(err error) error {
	switch {
	case errors.Is(err, websocket.ErrReadLimit):
		return inspect.ErrTooLarge
	case err != nil && s.ctx.Err() != nil:
		return errSocketTimeout
	}
	return err
}
