// Package dialecttest makes a real node respond with other texts, or not at all.
package dialecttest

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"

	"github.com/gorilla/websocket"
)

// Dialect edits a frame of a node. An empty result is not sent.
type Dialect func(frame []byte) []byte

var (
	errorText  = regexp.MustCompile(`^(\{"status":[45]\d\d,"error":)"(?:[^"\\]|\\.)*"`)
	recordText = regexp.MustCompile(`("state":"\w+",[^{}]*?"reason":)"(?:[^"\\]|\\.)*"`)
)

// All returns the dialects in which clients must reach the same outcomes, by name.
func All() map[string]Dialect {
	return map[string]Dialect{
		"current":    unchanged,
		"scrambled":  withText("lorem ipsum"),
		"misleading": withText("pool[0].nonce There is no operation"),
	}
}

// withText replaces the texts of all errors, and of all records that wait or were dropped.
func withText(text string) Dialect {
	replacement := []byte(`${1}"` + text + `"`)

	return func(frame []byte) []byte {
		return recordText.ReplaceAll(errorText.ReplaceAll(frame, replacement), replacement)
	}
}

// Serve forwards websockets to the node at HOST:PORT until the test ends, and returns its own URL.
func (d Dialect) Serve(t testing.TB, address string) string {
	return Relay(t, address, unchanged, d)
}

func unchanged(frame []byte) []byte { return frame }

// Relay is like Serve, but also edits the requests.
func Relay(t testing.TB, address string, requests, responses Dialect) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		node, response, err := websocket.DefaultDialer.DialContext(r.Context(), "ws://"+address+"/ws", nil)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		_ = response.Body.Close() // it is empty

		caller, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			_ = node.Close() // it was not used
			return
		}

		go forward(caller, node, requests)
		forward(node, caller, responses)
	}))
	t.Cleanup(server.Close)

	return server.URL
}

// forward copies frames until from ends, and then closes to.
func forward(from, to *websocket.Conn, edit Dialect) {
	for {
		kind, frame, err := from.ReadMessage()
		if err != nil {
			_ = to.Close() // it may be closed already
			return
		}

		if frame = edit(frame); len(frame) > 0 {
			_ = to.WriteMessage(kind, frame) // the other direction notices a lost connection
		}
	}
}
