package endpoint

import (
	"cmp"
	"context"
	"io"
	"net"
	"net/http/httptrace"
	"time"

	"github.com/posnet/posnet/client"
)

const (
	// closeFrame has the status 1000, a normal closure. Its payload is constant, so a mask of zeros is safe.
	closeFrame = "\x88\x82\x00\x00\x00\x00\x03\xe8"
	// closeTimeout is how long a server that ignores the close frame can delay a command.
	closeTimeout = time.Second
)

// Socket is a websocket to a server that need not be a node. It adds no id to a request, and parses no response.
type Socket struct {
	frames  *client.Frames //nolint:staticcheck // its successors work only with nodes
	conn    net.Conn       // of frames, which cannot send a close frame
	timeout time.Duration
}

// DialSocket connects to a server. The timeout applies to connecting, and to each round trip.
func DialSocket(ctx context.Context, url string, timeout time.Duration) (*Socket, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	var conn net.Conn
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(info httptrace.GotConnInfo) { conn = info.Conn },
	})

	frames, err := client.DialFrames(ctx, url) //nolint:staticcheck // its successors work only with nodes
	if err != nil {
		return nil, err
	}
	return &Socket{frames: frames, conn: conn, timeout: timeout}, nil
}

// RoundTrip sends a request and returns the next message. After the timeout, the error is context.DeadlineExceeded.
// Any error makes the socket unusable.
func (s *Socket) RoundTrip(ctx context.Context, request string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	defer context.AfterFunc(ctx, s.abort)()

	frameTimeout := s.timeout + time.Minute // ctx ends first
	if err := s.frames.Send([]byte(request), frameTimeout); err != nil {
		s.abort()
		return nil, cmp.Or(ctx.Err(), err)
	}

	response, err := s.frames.Next(frameTimeout)
	if err != nil {
		s.abort()
		return nil, cmp.Or(ctx.Err(), err)
	}
	return response, nil
}

// Close sends a close frame, and gives the server time to end the connection. Otherwise many servers log an error.
func (s *Socket) Close() {
	defer s.abort()

	_ = s.conn.SetWriteDeadline(time.Now().Add(s.timeout)) // an error also fails the write
	if _, err := io.WriteString(s.conn, closeFrame); err != nil {
		return
	}

	_ = s.conn.SetReadDeadline(time.Now().Add(closeTimeout)) // an error also fails the read
	_, _ = io.Copy(io.Discard, s.conn)                       // all responses have been read
}

func (s *Socket) abort() {
	_ = s.frames.Close() // nothing is buffered
}
