package endpoint

import (
	"cmp"
	"context"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/nodeaccess/transport"
)

// Socket is a websocket to a server that need not be a node. It adds no id to a request, and parses no response.
type Socket struct {
	ws      *websocket.Conn
	timeout time.Duration
}

// DialSocket connects to a server. The timeout applies to connecting, and to each round trip.
func DialSocket(ctx context.Context, url string, timeout time.Duration) (*Socket, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	ws, err := transport.Dial(ctx, url, websocket.Dialer{})
	if err != nil {
		return nil, err
	}
	return &Socket{ws: ws, timeout: timeout}, nil
}

// RoundTrip sends a request and returns the next message. After the timeout, the error is context.DeadlineExceeded.
// Any error makes the socket unusable.
func (s *Socket) RoundTrip(ctx context.Context, request string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	defer context.AfterFunc(ctx, s.Close)()

	if err := s.write(request, time.Time{}); err != nil { // without a deadline, because ctx closes the socket
		return nil, cmp.Or(ctx.Err(), err)
	}

	response, err := s.Receive()
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return response, nil
}

// Send sends a message without waiting for a response.
func (s *Socket) Send(message string) error { return s.write(message, time.Now().Add(s.timeout)) }

func (s *Socket) write(message string, deadline time.Time) error {
	_ = s.ws.SetWriteDeadline(deadline) // an error also fails the write

	if err := s.ws.WriteMessage(websocket.TextMessage, []byte(message)); err != nil {
		return transport.SanitizeError(err)
	}
	return nil
}

// Receive waits for the next message until the socket is closed.
func (s *Socket) Receive() ([]byte, error) {
	_, message, err := s.ws.ReadMessage()
	if err != nil {
		return nil, transport.SanitizeError(err)
	}
	return message, nil
}

// closeFrameTimeout is how long a server that does not read can delay Close.
const closeFrameTimeout = time.Second

// Close ends the connection. Pending calls fail.
func (s *Socket) Close() {
	// Many servers log an error without this frame. A connection that cannot send it is broken anyway.
	frame := websocket.FormatCloseMessage(websocket.CloseNormalClosure, "")
	_ = s.ws.WriteControl(websocket.CloseMessage, frame, time.Now().Add(closeFrameTimeout))

	_ = s.ws.Close() // nothing is buffered
}
