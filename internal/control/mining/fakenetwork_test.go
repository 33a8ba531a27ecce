package mining

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxPolls ends a run that would never end, because the clock of a fakeNetwork stands still.
const maxPolls = 30

var errStillRunning = errors.New("the run has not ended")

// fakeNetwork has nodes that record their orders, which real nodes do not show.
type fakeNetwork struct {
	mu       sync.Mutex
	view     Network
	nodes    []*fakeNode
	writes   []string // of all nodes, in the order of arrival: "merge", or the duration of an order
	progress []Progress
	advance  *Advance // of the next run

	beforePoll func(poll int) // the first poll is 1
	isLockstep bool
}

// fakeNode gets a block with each poll, as long as its last order has a duration.
type fakeNode struct {
	network *fakeNetwork
	status  message.Status
	pool    []*types.Record

	isDown    bool             // it closes the connection instead of responding
	rejection message.Response // to orders and records; zero: it accepts them

	orders []message.MiningOrder
	merged []types.Hash
}

// withNetwork runs a test with the nodes a, b, c and so on, which have these heights. Their sockets stop the virtual
// clock, so that no order ages. Only the connect has a real timeout.
func withNetwork(t *testing.T, heights []uint64, test func(*testing.T, *fakeNetwork)) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		n := &fakeNetwork{view: Network{ID: types.Hash{1}, Authority: types.NewPrivateKey(types.Hash{2})}, beforePoll: func(int) {}}
		for i, height := range heights {
			view := namedNode(i)
			node := &fakeNode{network: n, status: message.Status{NetworkID: n.view.ID, Key: view.Key, Height: height}}
			view.Address = node.listen(t)

			n.nodes = append(n.nodes, node)
			n.view.Nodes = append(n.view.Nodes, view)
		}

		test(t, n)
	})
}

func namedNode(i int) Node {
	return Node{Name: string(rune('a' + i)), Key: types.PublicKey{byte(i + 1)}}
}

// namesOf returns the names that namedNode gives to keys.
func namesOf(keys []types.PublicKey) string {
	var names []string
	for _, key := range keys {
		names = append(names, namedNode(int(key[0])-1).Name)
	}

	return strings.Join(names, " ")
}

func (n *fakeNetwork) run(ctx context.Context, p Progress) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	calls := 0
	network := func() Network {
		n.mu.Lock()
		defer n.mu.Unlock()

		if calls > maxPolls {
			cancel(errStillRunning)
		} else if calls > 0 { // the first call precedes all polls
			n.beforePoll(calls)
		}
		calls++

		return n.view
	}

	report := func(p Progress) { n.progress = append(n.progress, p) }

	return Run(ctx, p, Options{Network: network, Report: report, Lockstep: n.isLockstep, Advance: n.advance})
}

// link returns a link to a node that has been polled once.
func (n *fakeNetwork) link(t *testing.T, node int) *link {
	l := &link{Node: n.view.Nodes[node], network: n.view.ID, connections: &Connections{}}
	t.Cleanup(l.close)
	t.Cleanup(l.connections.Close)
	l.poll(t.Context())

	return l
}

// listen returns a new address of the node.
func (f *fakeNode) listen(t *testing.T) string {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ws, err := new(websocket.Upgrader).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer ws.Close()
		defer context.AfterFunc(t.Context(), func() { ws.Close() })()

		for f.serve(ws) == nil {
		}
	}))
	t.Cleanup(server.Close)

	return server.Listener.Addr().String()
}

// serve responds to one request.
func (f *fakeNode) serve(ws *websocket.Conn) error {
	var args json.RawMessage
	request := message.Request{Args: &args}
	if err := ws.ReadJSON(&request); err != nil {
		return err
	}

	response, err := f.respond(request.Op, args)
	if err != nil {
		return err
	}
	response.ID = request.ID

	return ws.WriteJSON(response)
}

func (f *fakeNode) respond(op message.Op, args []byte) (response message.Response, err error) {
	f.network.mu.Lock()
	defer f.network.mu.Unlock()

	var result any
	switch {
	case f.isDown:
		return response, errors.New("the node is down")
	case op == message.OpStatus:
		result = f.nextStatus()
	case op == message.OpChallenge:
		result = message.Challenge{Network: f.status.NetworkID, Challenge: types.Hash{byte(len(f.orders) + 1)}}
	case op == message.OpPool:
		result = f.poolResponse()
	case f.rejection.Status != 0:
		return f.rejection, nil
	case op == message.OpMine:
		result, err = message.MiningStatus{Head: f.status.Height}, f.acceptOrder(args)
	case op == message.OpMerge:
		err = f.acceptRecords(args)
	}
	if err != nil {
		return response, err
	}

	response.Status = message.StatusOK
	response.Response, err = json.Marshal(result)

	return response, err
}

func (f *fakeNode) nextStatus() message.Status {
	if order := f.lastOrder(); order.Duration > 0 && f.status.Height < order.Height && f.status.Halt == nil {
		f.status.Height++
	}

	return f.status
}

func (f *fakeNode) setPool(records ...*types.Record) {
	f.pool = records
	f.status.PoolSize = len(records)
}

func (f *fakeNode) poolResponse() (response message.Pool) {
	for _, r := range f.pool {
		response.Pool = append(response.Pool, message.Item{Record: r})
	}

	return response
}

func (f *fakeNode) acceptOrder(args []byte) error {
	var order message.MiningOrder
	if err := json.Unmarshal(args, &order); err != nil {
		return err
	}

	f.orders = append(f.orders, order)
	f.network.writes = append(f.network.writes, order.Duration.String())

	return nil
}

func (f *fakeNode) acceptRecords(args []byte) error {
	var request message.Pool
	if err := json.Unmarshal(args, &request); err != nil {
		return err
	}

	for _, item := range request.Pool {
		f.merged = append(f.merged, item.ID())
	}
	f.network.writes = append(f.network.writes, "merge")

	return nil
}

func (f *fakeNode) lastOrder() (order message.MiningOrder) {
	if len(f.orders) > 0 {
		order = f.orders[len(f.orders)-1]
	}

	return order
}

// wantOrders checks all orders that the node has accepted, such as "to 13 for 5s without c".
func (f *fakeNode) wantOrders(t *testing.T, want ...string) {
	t.Helper()

	var got []string
	for _, o := range f.orders {
		got = append(got, strings.TrimSuffix(fmt.Sprintf("to %d for %v without %s", o.Height, o.Duration, namesOf(o.Absent)), " without "))
	}
	if strings.Join(got, ", ") != strings.Join(want, ", ") {
		t.Errorf("%s has the orders %q, want %q", namesOf([]types.PublicKey{f.status.Key}), got, want)
	}
}

// checkError checks that an error contains a text; empty: that there is none.
func checkError(t *testing.T, err error, want string) {
	t.Helper()

	if (err != nil) != (want != "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}
