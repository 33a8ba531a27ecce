package clients_test

import (
	"bytes"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/gorilla/websocket"
)

// gateway forwards websockets and HTTP requests to a node. Its functions may be nil.
type gateway struct {
	target atomic.Pointer[string] // HOST:PORT of the node

	// refuse returns the status with which the gateway itself responds to an HTTP request or a handshake, or 0.
	refuse func(*http.Request) int
	// hold is called with each message of the client, before the node gets it.
	hold func(request []byte)
	// edit returns what the client gets for a message of the node. nil closes the connection instead.
	edit func(response []byte) []byte
}

// newServer returns a server that is not started yet.
func (g *gateway) newServer(t *testing.T, target string) *httptest.Server {
	g.target.Store(&target)

	server := httptest.NewUnstartedServer(g)
	server.Config.ErrorLog = log.New(io.Discard, "", 0) // clients refuse its certificate on purpose
	t.Cleanup(server.Close)
	return server
}

// start returns HOST:PORT of the gateway.
func (g *gateway) start(t *testing.T, target string) string {
	server := g.newServer(t, target)
	server.Start()

	return server.Listener.Addr().String()
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if g.refuse != nil {
		if status := g.refuse(r); status != 0 {
			// Error pages can repeat the request.
			user, password, _ := r.BasicAuth()
			http.Error(w, "<html>"+user+":"+password+" "+r.URL.RawQuery, status)
			return
		}
	}

	if websocket.IsWebSocketUpgrade(r) {
		g.forwardWebsocket(w, r)
	} else {
		g.forwardRequest(w, r)
	}
}

func (g *gateway) edited(response []byte) []byte {
	if g.edit == nil {
		return response
	}
	return g.edit(response)
}

func (g *gateway) forwardRequest(w http.ResponseWriter, r *http.Request) {
	request, _ := io.ReadAll(r.Body) // the node rejects a part
	if g.hold != nil {
		g.hold(request)
	}

	forwarded, _ := http.NewRequest(http.MethodPost, "http://"+*g.target.Load(), bytes.NewReader(request)) // the URL is valid
	forwarded.Header = r.Header.Clone()

	response, err := http.DefaultClient.Do(forwarded)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if body = g.edited(body); err != nil || body == nil {
		panic(http.ErrAbortHandler)
	}

	w.WriteHeader(response.StatusCode)
	w.Write(body)
}

func (g *gateway) forwardWebsocket(w http.ResponseWriter, r *http.Request) {
	target := g.target.Load()

	node, _, err := new(websocket.Dialer).Dial("ws://"+*target+"/ws", nil)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer node.Close()

	caller, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return
	}

	go copyMessages(caller, node, func(request []byte) []byte {
		if g.hold != nil {
			g.hold(request)
		}
		if g.target.Load() != target { // the old node is gone
			return nil
		}
		return request
	})
	copyMessages(node, caller, g.edited)
}

// copyMessages closes to when from ends, or when edit returns nil.
func copyMessages(from, to *websocket.Conn, edit func([]byte) []byte) {
	defer to.Close()

	for {
		kind, text, err := from.ReadMessage()
		if err != nil {
			return
		}
		if text = edit(text); text == nil || to.WriteMessage(kind, text) != nil {
			return
		}
	}
}

// isAcceptance reports whether a message of a node is the response to a successful merge.
func isAcceptance(response []byte) bool { return bytes.HasPrefix(response, []byte(`{"status":202,`)) }
