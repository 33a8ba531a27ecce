package endpoint

import (
	"cmp"
	"context"
	"time"

	"github.com/posnet/posnet/client"
)

// Socket is a websocket to a server that need not be a node. It adds no id to a request, and parses no response.
type Socket struct {
	frames  *client.Frames //nolint:staticcheck // its successors work only with nodes
	timeout time.Duration
}

// DialSocket connects to a server. The timeout applies to connecting, and to each round trip.
func DialSocket(ctx context.Context, url string, timeout time.Duration) (*Socket, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	frames, err := client.DialFrames(ctx, url) //nolint:staticcheck // its successors work only with nodes
	if err != nil {
		return nil, err
	}
	return &Socket{frames: frames, timeout: timeout}, nil
}

// RoundTrip sends a request and returns the next message. After the timeout, the error is context.DeadlineExceeded.
// Any error makes the socket unusable.
func (s *Socket) RoundTrip(ctx context.Context, request string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	defer context.AfterFunc(ctx, s.Close)()

	frameTimeout := s.timeout + time.Minute // ctx ends first
	if err := s.frames.Send([]byte(request), frameTimeout); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}

	response, err := s.frames.Next(frameTimeout)
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return response, nil
}

// Send sends a message without waiting for a response.
func (s *Socket) Send(message string) error { return s.frames.Send([]byte(message), s.timeout) }

// Receive waits for the next message until the socket is closed.
func (s *Socket) Receive() ([]byte, error) {
	const never = 100 * 365 * 24 * time.Hour

	return s.frames.Next(never)
}

// Close ends the connection.
func (s *Socket) Close() {
	_ = s.frames.Close() // nothing is buffered
}
