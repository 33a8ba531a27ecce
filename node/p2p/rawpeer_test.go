package p2p

import (
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/virtualtest"
)

// rawPeer is one end of a connection on which a test reads and writes messages directly.
type rawPeer struct {
	*websocket.Conn
	t testing.TB
}

// testTLS returns the TLS configuration of a test key.
func testTLS(t testing.TB, n int) *tls.Config {
	t.Helper()
	c, err := newTLSConfig(testKey(n))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// dialRaw dials as key number n.
func dialRaw(t testing.TB, address net.Addr, n int) *rawPeer {
	t.Helper()
	d := websocket.Dialer{TLSClientConfig: testTLS(t, n), NetDialContext: virtualtest.Dial}
	ws, _, err := d.Dial("wss://"+address.String()+endpointPath, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ws.Close() })
	return &rawPeer{ws, t}
}

func (r *rawPeer) send(data []byte) {
	r.t.Helper()
	if err := r.WriteMessage(websocket.BinaryMessage, data); err != nil {
		r.t.Fatal(err)
	}
}

// receive returns the next message, or nil and the close frame.
func (r *rawPeer) receive() ([]byte, *websocket.CloseError) {
	r.t.Helper()
	r.SetReadDeadline(time.Now().Add(testTimeout))
	_, data, err := r.ReadMessage()
	var closed *websocket.CloseError
	if err != nil && !errors.As(err, &closed) {
		r.t.Fatalf("the connection broke without a word: %v", err)
	}
	return data, closed
}

func rawHello(kind LinkKind) *handshakeHello {
	return &handshakeHello{Version: protocolVersion, Network: testNetwork, Link: kind, Name: "raw"}
}

// completeDialerHandshake completes the dialer's side of a handshake.
func (r *rawPeer) completeDialerHandshake(kind LinkKind) {
	r.t.Helper()
	r.send(rawHello(kind).encode())
	for _, step := range []string{"hello", "confirmation"} {
		if _, closed := r.receive(); closed != nil {
			r.t.Fatalf("the %s is refused: %v", step, closed)
		}
		if step == "hello" {
			r.send(confirmation)
		}
	}
}

// rawListener accepts connections for which a test runs the handshake itself.
type rawListener struct {
	*httptest.Server
	peers chan *rawPeer
}

// newRawListener listens as key number n.
func newRawListener(t testing.TB, n int) *rawListener {
	l := &rawListener{peers: make(chan *rawPeer, 100)}
	l.Server = &httptest.Server{Listener: virtualtest.Listen(t), Config: &http.Server{}}
	l.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var upgrader websocket.Upgrader
		if ws, err := upgrader.Upgrade(w, r, nil); err == nil {
			l.peers <- &rawPeer{ws, t}
		}
	})
	l.TLS = testTLS(t, n)
	l.StartTLS()
	t.Cleanup(func() {
		l.Close()
		for {
			select {
			case end := <-l.peers:
				end.Close()
			default:
				return
			}
		}
	})
	return l
}

// next returns the next connection dialed for a kind of link, or for any if
// kind is 0, and its kind.
func (l *rawListener) next(t testing.TB, kind LinkKind) (*rawPeer, LinkKind) {
	t.Helper()
	for {
		select {
		case end := <-l.peers:
			t.Cleanup(func() { end.Close() })
			raw, closed := end.receive()
			if closed != nil {
				t.Fatal(closed)
			}
			if h, err := decodeHello(raw); err != nil {
				t.Fatal(err)
			} else if kind == 0 || h.Link == kind {
				return end, h.Link
			}
		case <-time.After(testTimeout):
			t.Fatal("no peer dials")
		}
	}
}

// completeListenerHandshake completes the listener's side of a handshake.
func (r *rawPeer) completeListenerHandshake(kind LinkKind) {
	r.t.Helper()
	r.send(rawHello(kind).encode())
	if _, closed := r.receive(); closed != nil {
		r.t.Fatalf("refused: %v", closed)
	}
	r.send(confirmation)
}
