// Package rawsocket is a websocket client that sends and compares text frames. It does not use the
// client library.
package rawsocket

import (
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
)

// Socket is a connection to the client API of a node.
type Socket struct {
	*websocket.Conn
	t testing.TB
}

// Dial connects to the API at host:port until the end of the test.
func Dial(t testing.TB, address string) *Socket {
	t.Helper()
	d := websocket.Dialer{HandshakeTimeout: await.Timeout}
	ws, response, err := d.Dial("ws://"+address+"/ws", nil)
	if err != nil {
		t.Fatalf("connect to %s: %v (%v)", address, err, response)
	}
	t.Cleanup(func() { ws.Close() })
	return &Socket{ws, t}
}

// Send sends one text frame.
func (s *Socket) Send(frame string) {
	s.t.Helper()
	if err := s.WriteMessage(websocket.TextMessage, []byte(frame)); err != nil {
		s.t.Fatalf("send %.200s: %v", frame, err)
	}
}

// Receive returns the next text frame.
func (s *Socket) Receive() string {
	s.t.Helper()
	s.SetReadDeadline(time.Now().Add(await.Timeout))
	kind, text, err := s.ReadMessage()
	if err != nil || kind != websocket.TextMessage {
		s.t.Fatalf("receive: frame of type %d: %v", kind, err)
	}
	return string(text)
}

// RoundTrip sends a frame and returns the response.
func (s *Socket) RoundTrip(frame string) string {
	s.t.Helper()
	s.Send(frame)
	return s.Receive()
}

// Expect sends a frame and compares the response, byte for byte.
func (s *Socket) Expect(frame, want string) {
	s.t.Helper()
	if got := s.RoundTrip(frame); got != want {
		s.t.Fatalf("sent %.300s\n got %s\nwant %s", frame, got, want)
	}
}
