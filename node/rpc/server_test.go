package rpc_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"go.uber.org/goleak"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
	"github.com/posnet/posnet/node/rpc"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// testTimeout is how long a test waits for an event that must occur.
const testTimeout = time.Minute

// serve starts a server and returns its address. At the end of the test the server must stop
// without an error.
func serve(t *testing.T, backend rpc.Backend, o rpc.Options) string {
	t.Helper()
	address, stop := start(t, backend, o)
	t.Cleanup(stop)
	return address
}

func start(t testing.TB, backend rpc.Backend, o rpc.Options) (address string, stop func()) {
	t.Helper()
	l := virtualtest.Listen(t)
	ctx, cancel := context.WithCancel(context.Background())
	stopped := make(chan error, 1)
	go func() { stopped <- rpc.New(backend, o).Serve(ctx, l) }()
	return l.Addr().String(), func() {
		cancel()
		select {
		case err := <-stopped:
			if err != nil {
				t.Errorf("Serve: %v", err)
			}
		case <-time.After(testTimeout):
			t.Error("the server does not stop")
		}
	}
}

var dialer = websocket.Dialer{NetDialContext: virtualtest.Dial}

// testClient is a websocket client for text frames.
type testClient struct {
	t testing.TB
	*websocket.Conn
}

func connect(t testing.TB, address string) testClient {
	t.Helper()
	ws, _, err := dialer.Dial("ws://"+address+"/ws", nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ws.Close() })
	return testClient{t, ws}
}

func (s testClient) send(text string) {
	s.t.Helper()
	if err := s.WriteMessage(websocket.TextMessage, []byte(text)); err != nil {
		s.t.Fatalf("send: %v", err)
	}
}

func (s testClient) receive() string {
	s.t.Helper()
	if err := s.SetReadDeadline(time.Now().Add(testTimeout)); err != nil {
		s.t.Fatal(err)
	}
	_, text, err := s.ReadMessage()
	if err != nil {
		s.t.Fatalf("receive: %v", err)
	}
	return string(text)
}

func (s testClient) request(text string) string {
	s.t.Helper()
	s.send(text)
	return s.receive()
}

// awaitClose reads until the server closes the connection, and returns the code and reason.
func (s testClient) awaitClose() (int, string) {
	s.t.Helper()
	if err := s.SetReadDeadline(time.Now().Add(testTimeout)); err != nil {
		s.t.Fatal(err)
	}
	for {
		if _, _, err := s.ReadMessage(); err != nil {
			if e, ok := err.(*websocket.CloseError); ok {
				return e.Code, e.Text
			}
			if strings.Contains(err.Error(), "timeout") {
				s.t.Fatal("the server does not close the connection")
			}
			return 0, err.Error()
		}
	}
}

// eventually polls until a condition is true.
func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(testTimeout); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within %v: %s", testTimeout, what)
		}
	}
}
