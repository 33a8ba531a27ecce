package client

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/gorilla/websocket"
)

// Errors of Frames.
//
// Deprecated: Use Client or Call, with a context that has a deadline.
var (
	// ErrNoAnswer means that a timeout has passed.
	ErrNoAnswer = errors.New("the node does not respond in time")
	// ErrSilent means that the node does not respond to pings.
	ErrSilent = fmt.Errorf("the node has sent nothing for %v", readTimeout)
)

// Frames is a connection that sends and receives frames without parsing them. Only Close may be called
// concurrently with other methods.
//
// Deprecated: Use Call for requests in JSON, and Client.Subscribe for events.
type Frames struct{ ws *websocket.Conn }

// DialFrames connects to a node. url is as for Dial.
//
// Deprecated: Use Call or Dial.
func DialFrames(ctx context.Context, url string) (*Frames, error) {
	ws, err := dial(ctx, url, websocket.Dialer{})
	if err != nil {
		return nil, err
	}

	return &Frames{ws}, nil
}

// closeFrameTimeout is how long a server that does not read can delay Frames.Close.
const closeFrameTimeout = time.Second

// Close closes the connection. Pending calls fail.
func (f *Frames) Close() error {
	// Many servers log an error without this frame. A connection that cannot send it is broken anyway.
	frame := websocket.FormatCloseMessage(websocket.CloseNormalClosure, "")
	_ = f.ws.WriteControl(websocket.CloseMessage, frame, time.Now().Add(closeFrameTimeout))

	return f.ws.Close()
}

// Send sends a frame. The error is ErrNoAnswer after the timeout.
func (f *Frames) Send(frame []byte, timeout time.Duration) error {
	_ = f.ws.SetWriteDeadline(time.Now().Add(timeout)) // an error also fails the write
	return frameError(f.ws.WriteMessage(websocket.TextMessage, frame))
}

// Next returns the next frame. The error is ErrNoAnswer after the timeout.
func (f *Frames) Next(timeout time.Duration) ([]byte, error) {
	_ = f.ws.SetReadDeadline(time.Now().Add(timeout)) // an error also fails the read
	_, frame, err := f.ws.ReadMessage()

	return frame, frameError(err)
}

// News waits for the next frame as long as the node responds to pings. Otherwise the error is ErrSilent.
func (f *Frames) News() ([]byte, error) {
	f.ws.SetPongHandler(func(string) error { return f.ws.SetReadDeadline(time.Now().Add(readTimeout)) })
	defer f.ws.SetPongHandler(nil)

	done := make(chan struct{})
	defer close(done)
	go f.ping(done)

	frame, err := f.Next(readTimeout)
	if errors.Is(err, ErrNoAnswer) {
		return nil, ErrSilent
	}

	return frame, err
}

func (f *Frames) ping(done <-chan struct{}) {
	for {
		select {
		case <-done:
			return
		case <-time.After(pingInterval):
			_ = f.ws.WriteControl(websocket.PingMessage, nil, time.Now().Add(writeTimeout)) // the read fails, too
		}
	}
}

func frameError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, os.ErrDeadlineExceeded):
		return ErrNoAnswer
	}

	return sanitizedError{err}
}
