package page_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync"
	"testing"

	"github.com/gorilla/websocket"
)

// proxy stands between the page and a node. It can change what the node sends, add to it, fail
// requests, and cut connections.
type proxy struct {
	url string

	mu      sync.Mutex
	node    string                   // host:port of its API
	rewrite func(text string) string // nil: no change
	clients map[*websocket.Conn]bool

	// fails is called with the lock for each request, such as "GET /app.js" or "block {…}". nil: none fails.
	fails func(request string) bool
}

func newProxy(t *testing.T, node string) *proxy {
	p := &proxy{node: node, clients: map[*websocket.Conn]bool{}}
	server := httptest.NewServer(http.HandlerFunc(p.serve))
	p.url = server.URL + "/"
	t.Cleanup(server.Close)
	t.Cleanup(p.disconnect)
	return p
}

// set changes the node and the rewrite function.
func (p *proxy) set(node string, rewrite func(string) string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.node, p.rewrite = node, rewrite
}

// setFailures sets the function that selects the requests that fail.
func (p *proxy) setFailures(fails func(request string) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.fails = fails
}

// setDown cuts all connections, and rejects new ones until the next call of set.
func (p *proxy) setDown() {
	p.set("", nil)
	p.disconnect()
}

func (p *proxy) disconnect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for client := range p.clients {
		client.Close()
	}
	clear(p.clients)
}

// send sends a message to all pages.
func (p *proxy) send(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for client := range p.clients {
		_ = client.WriteMessage(websocket.TextMessage, []byte(text)) // the page may have disconnected
	}
}

func (p *proxy) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	node := p.node
	fails := p.fails != nil && p.fails(r.Method+" "+r.URL.Path)
	p.mu.Unlock()
	if node == "" || fails {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	if !websocket.IsWebSocketUpgrade(r) {
		httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: node}).ServeHTTP(w, r)
		return
	}
	server, _, err := websocket.DefaultDialer.Dial("ws://"+node+"/ws", nil)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	defer server.Close()
	client, err := new(websocket.Upgrader).Upgrade(w, r, nil)
	if err != nil {
		return // the upgrader has sent an error response
	}
	p.mu.Lock()
	p.clients[client] = true
	p.mu.Unlock()
	go func() {
		defer server.Close()
		for {
			kind, text, err := client.ReadMessage()
			if err == nil && p.reject(client, text) {
				continue
			}
			if err != nil || server.WriteMessage(kind, text) != nil {
				return
			}
		}
	}()
	p.forward(server, client)
}

// reject responds to a request of a websocket with an error, if the request must fail.
func (p *proxy) reject(client *websocket.Conn, text []byte) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	if !p.clients[client] { // the request was read before the connection was cut
		return false
	}

	var request struct {
		Op       string
		Args, ID json.RawMessage
	}
	if p.fails == nil || json.Unmarshal(text, &request) != nil || !p.fails(request.Op+" "+string(request.Args)) {
		return false
	}

	response := fmt.Appendf(nil, `{"status":503,"error":"The node is busy.","id":%s}`, request.ID)
	_ = client.WriteMessage(websocket.TextMessage, response) // the page may have disconnected

	return true
}

// forward forwards the messages of the node until a connection ends.
func (p *proxy) forward(server, client *websocket.Conn) {
	defer client.Close()
	for {
		kind, text, err := server.ReadMessage()
		p.mu.Lock()
		if err == nil && p.rewrite != nil {
			text = []byte(p.rewrite(string(text)))
		}
		if err == nil {
			err = client.WriteMessage(kind, text)
		}
		if err != nil {
			delete(p.clients, client)
		}
		p.mu.Unlock()
		if err != nil {
			return
		}
	}
}
