package dialogue

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"
)

// The dialer always uses TCP, so this test runs in real time.
func TestDialerExplainsWhyThereIsNoWebsocket(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/ws":
			if socket, err := new(websocket.Upgrader).Upgrade(w, r, nil); err == nil {
				socket.Close()
			}
		case "/crash":
			panic(http.ErrAbortHandler)
		default:
			http.NotFound(w, r)
		}
	}))
	defer server.Close()

	url := "ws://" + server.Listener.Addr().String()

	socket, err := NewDialer(url+"/ws", time.Hour)(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	socket.Close()

	_, err = NewDialer(url+"/other", time.Hour)(t.Context())
	expectMistake(t, err, NoWebsocket, "accepts no websocket at this path")

	_, err = NewDialer(url+"/ws", -time.Second)(t.Context())
	expectMistake(t, err, NoWebsocket, "handshake in time")

	_, err = NewDialer(url+"/crash", time.Hour)(t.Context())
	if m := expectMistake(t, err, NotListening, url+"/crash"); strings.Contains(m.Error(), "…") {
		t.Errorf("the error is shortened: %v", m)
	}
}

func TestFloodDoesNotExtendADeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := converse(t, reply{emptyPool, "flood"})
		c.mustReadPool()

		for range 20 { // a select would choose at random
			if message, err := c.connection.next(t.Context(), time.Now()); !errors.Is(err, context.DeadlineExceeded) {
				t.Fatalf("got %q, %v after the deadline", message, err)
			}
		}
	})
}
