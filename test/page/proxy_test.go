package page_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"testing"

	"github.com/posnet/posnet/internal/testkits/relaytest"
)

// proxy stands between the page and a node. It can change what the node sends on a websocket, and fail requests.
type proxy struct {
	relaytest.Relay
	url string

	mu      sync.Mutex
	rewrite func(text string) string // nil: no change

	// fails is called with the lock for each request, such as "GET /app.js" or "block {…}". nil: none fails.
	fails func(request string) bool
}

func newProxy(t *testing.T, node string) *proxy {
	p := &proxy{}
	p.OnWebsocket = func(ws *relaytest.Websocket) (requests, responses relaytest.Edit) {
		return func(frame []byte) relaytest.Action { return p.editRequest(ws, frame) }, p.editResponse
	}

	server := p.NewServer(t, node)
	server.Config.Handler = http.HandlerFunc(p.serve)
	server.Start()
	p.url = server.URL + "/"

	return p
}

// set changes the node and the rewrite function.
func (p *proxy) set(node string, rewrite func(string) string) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.SetTarget(node)
	p.rewrite = rewrite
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
	p.Disconnect()
}

// serve fails a request without a body, which the browser would show.
func (p *proxy) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	fails := p.fails != nil && p.fails(r.Method+" "+r.URL.Path)
	p.mu.Unlock()

	if fails {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	p.ServeHTTP(w, r)
}

// editRequest responds to a request of a websocket with an error, if the request must fail.
func (p *proxy) editRequest(ws *relaytest.Websocket, frame []byte) relaytest.Action {
	p.mu.Lock()
	defer p.mu.Unlock()

	var request struct {
		Op       string
		Args, ID json.RawMessage
	}
	mayFail := p.fails != nil && !ws.IsDisconnected() && json.Unmarshal(frame, &request) == nil
	if !mayFail || !p.fails(request.Op+" "+string(request.Args)) {
		return relaytest.Forward(frame)
	}

	ws.Send(fmt.Appendf(nil, `{"status":503,"error":"The node is busy.","id":%s}`, request.ID))
	return relaytest.Drop()
}

func (p *proxy) editResponse(frame []byte) relaytest.Action {
	p.mu.Lock()
	defer p.mu.Unlock()

	if p.rewrite != nil {
		frame = []byte(p.rewrite(string(frame)))
	}
	return relaytest.Forward(frame)
}
