package page_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// balancer gives each websocket to the next node, as the Service NAME-api does. It records the leases that nodes grant.
type balancer struct {
	t      *testing.T
	url    string
	relays map[*inprocess.Node]*relaytest.Relay

	mu         sync.Mutex
	endpoints  []*inprocess.Node
	websockets int                        // how many it has accepted
	leases     map[string]*inprocess.Node // by token, also those that have ended
	nextEntry  entryFate
}

// entryFate is what happens to a request for a new lease.
type entryFate int

const (
	entryPasses entryFate = iota
	entryLosesResponse
	entryMeetsBusyNode
	entryMeetsFullDraw
)

// newBalancer offers all nodes. At the end of the test, it removes the guests that have entered through it.
func newBalancer(t *testing.T, nodes []*inprocess.Node) *balancer {
	b := &balancer{t: t, endpoints: nodes, relays: map[*inprocess.Node]*relaytest.Relay{}, leases: map[string]*inprocess.Node{}}

	for _, node := range nodes {
		relay := &relaytest.Relay{OnWebsocket: func(ws *relaytest.Websocket) (requests, responses relaytest.Edit) {
			return func(frame []byte) relaytest.Action { return b.editRequest(ws, frame) },
				func(frame []byte) relaytest.Action { return b.editResponse(node, frame) }
		}}
		relay.SetTarget(node.Addresses().API)
		b.relays[node] = relay
	}

	server := httptest.NewServer(b)
	b.url = server.URL + "/"
	t.Cleanup(b.endLeases)
	t.Cleanup(server.Close)
	t.Cleanup(b.disconnect)

	return b
}

func (b *balancer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b.mu.Lock()
	if websocket.IsWebSocketUpgrade(r) {
		b.websockets++
	}
	node := b.endpoints[b.websockets%len(b.endpoints)]
	b.mu.Unlock()

	b.relays[node].ServeHTTP(w, r)
}

// offer selects the nodes for new connections. Open ones stay.
func (b *balancer) offer(nodes ...*inprocess.Node) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.endpoints = nodes
}

// remove makes a node unreachable. It keeps running, and so keeps its guests.
func (b *balancer) remove(node *inprocess.Node) {
	b.mu.Lock()
	b.endpoints = slices.DeleteFunc(slices.Clone(b.endpoints), func(other *inprocess.Node) bool { return other == node })
	b.mu.Unlock()

	b.relays[node].Disconnect()
}

func (b *balancer) disconnect() {
	for _, relay := range b.relays {
		relay.Disconnect()
	}
}

func (b *balancer) setNextEntry(fate entryFate) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.nextEntry = fate
}

func (b *balancer) editRequest(ws *relaytest.Websocket, frame []byte) relaytest.Action {
	b.mu.Lock()
	defer b.mu.Unlock()

	status, isRefused := map[entryFate]int{entryMeetsBusyNode: 503, entryMeetsFullDraw: 429}[b.nextEntry]
	var request struct{ ID json.RawMessage }
	if !isRefused || !bytes.Contains(frame, []byte(`"lease"`)) || json.Unmarshal(frame, &request) != nil {
		return relaytest.Forward(frame)
	}

	b.nextEntry = entryPasses
	ws.Send(fmt.Appendf(nil, `{"status":%d,"error":"The node refuses.","id":%s}`, status, request.ID))
	return relaytest.Drop()
}

func (b *balancer) editResponse(node *inprocess.Node, frame []byte) relaytest.Action {
	var reply struct{ Response struct{ Token string } }
	if json.Unmarshal(frame, &reply) != nil || reply.Response.Token == "" {
		return relaytest.Forward(frame)
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.leases[reply.Response.Token] = node
	if b.nextEntry == entryLosesResponse {
		b.nextEntry = entryPasses
		return relaytest.Close()
	}
	return relaytest.Forward(frame)
}

func (b *balancer) countWebsockets() int {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.websockets
}

// awaitSearch returns when the page has tried each node again.
func (b *balancer) awaitSearch() {
	b.t.Helper()

	end := b.countWebsockets() + len(b.relays)
	await.NoError(b.t, "the page looks for its node", func() error {
		if n := b.countWebsockets(); n < end {
			return fmt.Errorf("it has opened %d of %d websockets", n, end)
		}
		return nil
	})
}

// checkLeases compares the hosts of all leases so far, in any order.
func (b *balancer) checkLeases(want ...string) {
	b.t.Helper()

	b.mu.Lock()
	defer b.mu.Unlock()

	var hosts []string
	for _, node := range b.leases {
		hosts = append(hosts, node.Name)
	}
	if slices.Sort(hosts); !slices.Equal(hosts, slices.Sorted(slices.Values(want))) {
		b.t.Fatalf("the student got leases at %v, want %v", hosts, want)
	}
}

func (b *balancer) endLeases() {
	b.mu.Lock()
	defer b.mu.Unlock()

	for token, node := range b.leases {
		// The test has ended most of them. Its context has ended, too.
		_ = node.Dial().Do(context.Background(), message.OpLeave, map[string]any{"token": token}, nil)
	}
}
