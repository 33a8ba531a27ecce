package dialogue

import (
	"context"
	"errors"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/cli/endpoint"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

// Socket is a websocket. One goroutine can receive while another one sends or closes.
type Socket interface {
	Send(message string) error
	Receive() ([]byte, error)
	Close()
}

// Dialer opens a socket. Its errors are of the type *Mistake.
type Dialer func(context.Context) (Socket, error)

// NewDialer returns the dialer of a URL.
func NewDialer(url string, timeout time.Duration) Dialer {
	return func(ctx context.Context) (Socket, error) {
		socket, err := endpoint.DialSocket(ctx, url, timeout)

		switch {
		case err == nil:
			return socket, nil
		case errors.Is(err, context.DeadlineExceeded):
			problem := phrase.Of("the server does not complete the websocket handshake in time")
			return nil, &Mistake{Cause: NoWebsocket, Problem: problem}
		case errors.Is(err, websocket.ErrBadHandshake): // the text of err is about nodes and gateways
			problem := phrase.Of("the server speaks HTTP, but accepts no websocket at this path")
			return nil, &Mistake{Cause: NoWebsocket, Problem: problem}
		}
		return nil, &Mistake{Cause: NotListening, Problem: phrase.Verbatim(Excerpt(err.Error(), 3*maxValueBytes))}
	}
}

// connection reads a socket in the background, so that a message is noticed even if no request is open.
type connection struct {
	socket   Socket
	messages chan []byte // unbuffered, so that a flood takes no memory; closed at the end
	err      error       // why messages is closed
	closed   chan struct{}
}

func newConnection(socket Socket) *connection {
	c := &connection{socket: socket, messages: make(chan []byte), closed: make(chan struct{})}
	go c.read()

	return c
}

func (c *connection) read() {
	defer close(c.messages)

	for {
		var message []byte
		if message, c.err = c.socket.Receive(); c.err != nil {
			return
		}

		select {
		case c.messages <- message:
		case <-c.closed:
			return
		}
	}
}

// next returns the next message. After the deadline, the error is context.DeadlineExceeded.
func (c *connection) next(ctx context.Context, deadline time.Time) ([]byte, error) {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()

	if err := ctx.Err(); err != nil { // a flood must not extend the deadline
		return nil, err
	}

	select {
	case message, isOpen := <-c.messages:
		if !isOpen {
			return nil, c.err
		}
		return message, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// pending returns a message that has arrived already, or nil.
func (c *connection) pending() []byte {
	select {
	case message := <-c.messages:
		return message
	default:
		return nil
	}
}

func (c *connection) close() {
	close(c.closed)
	c.socket.Close()
}
