// Package relaytest stands between a client and a real node, so that a test can see, change, delay or lose their frames.
package relaytest

import (
	"bytes"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"testing"

	"github.com/gorilla/websocket"
)

// Relay forwards websockets and HTTP requests to a node. Set its fields before it serves. Each is optional.
type Relay struct {
	// Refuse returns the status with which the relay itself responds to an HTTP request or a handshake, or 0 to forward it.
	Refuse func(*http.Request) int

	// Requests edits the frames of the clients, and Responses those of the node. The bodies of a POST are frames, too.
	// HTTP cannot skip a body, so there Drop acts like Close.
	Requests, Responses Edit

	// OnWebsocket returns the edits of a new websocket, in place of Requests and Responses.
	OnWebsocket func(*Websocket) (requests, responses Edit)

	mu         sync.Mutex
	target     string // HOST:PORT of the node
	websockets map[*Websocket]bool
}

// Start starts a relay that only edits the responses of the node at HOST:PORT, and returns its own HOST:PORT.
func Start(t testing.TB, target string, responses Edit) string {
	r := &Relay{Responses: responses}
	return r.Start(t, target)
}

// Start forwards to the node at HOST:PORT until the test ends, and returns HOST:PORT of the relay.
func (r *Relay) Start(t testing.TB, target string) string {
	server := r.NewServer(t, target)
	server.Start()

	return server.Listener.Addr().String()
}

// NewServer is like Start, but returns a server that is not started yet.
func (r *Relay) NewServer(t testing.TB, target string) *httptest.Server {
	r.SetTarget(target)

	server := httptest.NewUnstartedServer(r)
	server.Config.ErrorLog = discardLog
	t.Cleanup(server.Close)
	t.Cleanup(r.Disconnect)

	return server
}

// discardLog hides the errors that tests cause on purpose, such as a refused certificate or a stopped node.
var discardLog = log.New(io.Discard, "", 0)

// SetTarget selects the node for new connections. Without a target, they get the status 502.
func (r *Relay) SetTarget(target string) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.target = target
}

// ReplaceTarget is like SetTarget, but the old node is gone. The client of an open websocket learns that only by losing its next request.
func (r *Relay) ReplaceTarget(target string) {
	r.SetTarget(target)
	r.forEachWebsocket(func(ws *Websocket) { ws.hasLostNode.Store(true) })
}

// Disconnect closes all websockets.
func (r *Relay) Disconnect() { r.forEachWebsocket((*Websocket).disconnect) }

// Broadcast sends a frame to the clients of all websockets.
func (r *Relay) Broadcast(frame []byte) {
	r.forEachWebsocket(func(ws *Websocket) { ws.Send(frame) })
}

func (r *Relay) forEachWebsocket(do func(*Websocket)) {
	r.mu.Lock()
	open := maps.Clone(r.websockets)
	r.mu.Unlock()

	for ws := range open {
		do(ws)
	}
}

func (r *Relay) currentTarget() string {
	r.mu.Lock()
	defer r.mu.Unlock()

	return r.target
}

func (r *Relay) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	if r.Refuse != nil {
		if status := r.Refuse(request); status != 0 {
			// The error page of a gateway can repeat the secrets of the request.
			user, password, _ := request.BasicAuth()
			http.Error(w, "<html>"+user+":"+password+" "+request.URL.RawQuery, status)
			return
		}
	}

	switch {
	case r.currentTarget() == "":
		w.WriteHeader(http.StatusBadGateway)
	case websocket.IsWebSocketUpgrade(request):
		r.forwardWebsocket(w, request)
	case request.Method == http.MethodPost:
		r.forwardPost(w, request)
	default:
		r.newProxy().ServeHTTP(w, request)
	}
}

func (r *Relay) newProxy() *httputil.ReverseProxy {
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: r.currentTarget()})
	proxy.ErrorLog = discardLog

	return proxy
}

func (r *Relay) forwardPost(w http.ResponseWriter, request *http.Request) {
	body := editBody(request.Body, r.Requests)
	request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))

	proxy := r.newProxy() // only now, because the edit may have changed the target
	proxy.ModifyResponse = func(response *http.Response) error {
		original := response.Body
		defer original.Close()

		response.Body = io.NopCloser(bytes.NewReader(editBody(original, r.Responses)))
		response.Header.Del("Content-Length")
		return nil
	}
	proxy.ServeHTTP(w, request)
}

// editBody returns the edited body, or closes the connection of the client.
func editBody(body io.Reader, edit Edit) []byte {
	if frame, err := io.ReadAll(body); err == nil {
		if action := edit.apply(frame); action.forwards {
			return action.frame
		}
	}
	panic(http.ErrAbortHandler)
}
