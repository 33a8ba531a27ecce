package rpc_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/node/rpc"
)

// Local pages, the node's own page and pages of allowed hosts may use the API.
func TestOrigin(t *testing.T) {
	address := serve(t, newFakeBackend(), rpc.Options{AllowedHosts: []string{"app.example.org", "chain.example.org"}})
	files := serve(t, newFakeBackend(), rpc.Options{AllowedHosts: []string{"null"}})
	unlisted := serve(t, newFakeBackend(), rpc.Options{})
	for _, test := range []struct {
		address, host, origin string
		allowed               bool
	}{
		{unlisted, "evil.example:9000", "", true}, // not a browser
		{address, "evil.example:9000", "", false},
		{address, "localhost:9000", "http://localhost:9000", true},
		{address, "localhost:9000", "http://LOCALHOST:5173", true},
		{address, "127.0.0.1:9000", "http://127.0.0.1:5173", true},
		{address, "[::1]:9000", "http://[::1]:3000", true},
		{address, "192.168.1.7:9000", "http://192.168.1.7:9000", true}, // the node's page over the LAN
		{address, "192.168.1.7:9000", "http://192.168.1.7:8000", false},
		{address, "192.168.1.7:9000", "http://192.168.1.8:9000", false},
		{address, "localhost:9000", "https://evil.example", false},
		{address, "localhost:9000", "https://localhost.evil.example", false},
		{address, "evil.example:9000", "http://evil.example:9000", false}, // DNS rebinding
		{address, "evil.example:9000", "http://localhost:9000", false},
		{address, "localhost:9000", "https://app.example.org", true},
		{address, "localhost:9000", "https://App.Example.org:8443", true},
		{address, "chain.example.org", "https://chain.example.org", true},
		{address, "localhost:9000", "null", false},
		{address, "localhost:9000", "file://", false},
		{address, "localhost:9000", "localhost", false},
		{files, "localhost:9000", "null", true},
		{files, "evil.example", "null", false},
	} {
		header := http.Header{"Host": {test.host}}
		if test.origin != "" {
			header.Set("Origin", test.origin)
		}
		want := http.StatusSwitchingProtocols
		if !test.allowed {
			want = http.StatusForbidden
		}
		for _, path := range []string{"/ws", "", "/ingress/"} {
			ws, response, err := websocket.DefaultDialer.Dial("ws://"+test.address+path, header)
			if err == nil {
				ws.Close()
			}
			if response == nil || response.StatusCode != want {
				t.Errorf("websocket to %s from %q: %v, %v, want status %d", test.host+path, test.origin, response, err, want)
			}
		}
		checkPage(t, test.address, test.host, test.origin, test.allowed)
	}
}

// checkPage checks that GET /version succeeds exactly if the page may use the node, and that CORS
// exposes the response to that page only.
func checkPage(t *testing.T, address, host, origin string, allowed bool) {
	t.Helper()
	request, err := http.NewRequest(http.MethodGet, "http://"+address+"/version", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Host = host
	request.Close = true
	want, readable := http.StatusOK, origin
	if !allowed {
		want, readable = http.StatusForbidden, ""
	}
	if origin != "" {
		request.Header.Set("Origin", origin)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()
	if response.StatusCode != want || response.Header.Get("Access-Control-Allow-Origin") != readable || !strings.Contains(response.Header.Get("Vary"), "Origin") {
		t.Errorf("GET /version at %s from %q: %s, %v", host, origin, response.Status, response.Header)
	}
}

func TestWebsocketAtRootSharesTheLimit(t *testing.T) {
	address := serve(t, newFakeBackend(), rpc.Options{MaxConnections: 1, ReplaceAfter: time.Hour})

	ws, _, err := websocket.DefaultDialer.Dial("ws://"+address, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer ws.Close()

	var reply struct{ Status int }
	err = errors.Join(ws.WriteJSON(map[string]string{"op": "pool"}), ws.ReadJSON(&reply))
	if err != nil || reply.Status != http.StatusOK {
		t.Errorf("op pool: status %d, %v", reply.Status, err)
	}

	for _, path := range []string{"/", "/ws"} {
		_, response, err := websocket.DefaultDialer.Dial("ws://"+address+path, nil)
		if response == nil || response.StatusCode != http.StatusServiceUnavailable {
			t.Errorf("second websocket, to %s: %v, %v", path, response, err)
		}
	}
}
