package client_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/manifest"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/relaytest"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	funds   = 1000 // of dev0 and dev1
	atOnce  = "pool.size >= 1"
	inPairs = "pool.size >= 2"
)

var (
	payer        = topology.DevKey(0)
	payerAccount = types.KeyedAccount(payer.Public())
	shop         = client.AccountOf("shop")
)

func newDesign(t testing.TB, count int, rule string, fields ...string) *topologytest.Design {
	t.Helper()

	m, err := manifest.Read("test", strings.NewReader(fmt.Sprintf(`
apiVersion: posnet.dev/v1alpha1
kind: PosNetwork
metadata: {name: test}
spec:
  validators: [{name: v, stake: 500, replicas: %d}]
  builder: {when: %q, interval: 100ms}
  consensus: {minBlockInterval: 0s}
  ledger: {maxDataBytes: 16, devAccounts: {count: 2, balance: %d}}
  %s`, count, rule, funds, strings.Join(fields, "\n  "))))
	if err != nil {
		t.Fatal(err)
	}

	return topologytest.New(m)
}

// startNodes starts a real network, and returns it with its URLs. fields are added to its spec.
func startNodes(t testing.TB, count int, rule string, fields ...string) (*inprocess.Network, []string) {
	t.Helper()

	nodes := inprocess.Start(t, newDesign(t, count, rule, fields...), 0)

	var urls []string
	for _, node := range nodes.Nodes {
		urls = append(urls, node.Addresses().API)
	}

	return nodes, urls
}

func connect(t testing.TB, urls ...string) *client.Network {
	t.Helper()

	n, err := client.Connect(t.Context(), urls, client.NetworkOptions{Timeout: await.Timeout})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)

	return n
}

// result has the results of Send.
type result struct {
	client.Outcome
	err error
}

func resultOf(o client.Outcome, err error) result { return result{o, err} }

func (r result) want(t testing.TB, state client.OutcomeState, reason string) result {
	t.Helper()

	if r.State != state || (r.err == nil) != (state == client.Committed) || !strings.Contains(r.Reason, reason) {
		t.Fatalf("got %+v, %v; want %s with the reason %q", r.Outcome, r.err, state, reason)
	}
	return r
}

func pay(ctx context.Context, n *client.Network, amount uint64) result {
	return resultOf(n.Transfer(ctx, payer, shop, amount, nil))
}

func startPayment(ctx context.Context, n *client.Network, amount uint64) <-chan result {
	done := make(chan result, 1)
	go func() { done <- pay(ctx, n, amount) }()

	return done
}

func wantBalance(t *testing.T, n *client.Network, account types.Account, want uint64) {
	t.Helper()

	if b, err := n.Balance(t.Context(), account); err != nil || b.Balance != want {
		t.Fatalf("got %+v, %v; want a balance of %d", b, err, want)
	}
}

func awaitPool(t *testing.T, node *inprocess.Node, size int) {
	t.Helper()

	await.NoError(t, fmt.Sprintf("the pool has %d records", size), func() error {
		if s, err := node.Backend().Status(t.Context()); err != nil || s.PoolSize+s.PoolQueued != size {
			return fmt.Errorf("%d ready, %d queued, %v", s.PoolSize, s.PoolQueued, err)
		}
		return nil
	})
}

// relay lets a test edit the decoded responses of a node, by operation.
type relay struct {
	relaytest.Relay
	url       string
	minHeight atomic.Uint64 // of the last request that had one

	mu   sync.Mutex
	edit func(op message.Op, response *message.Response)
}

// lostResponse is a status that makes a relay close the connection instead.
const lostResponse = -1

func startRelay(t *testing.T, target string, edit func(message.Op, *message.Response)) *relay {
	r := &relay{edit: edit}
	r.OnWebsocket = r.newEdits
	r.url = "http://" + r.Start(t, target)

	return r
}

func (r *relay) setEdit(edit func(message.Op, *message.Response)) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.edit = edit
}

func (r *relay) noteMinHeight(frame []byte) {
	var request struct{ Args struct{ MinHeight uint64 } }
	if json.Unmarshal(frame, &request) == nil && request.Args.MinHeight > 0 {
		r.minHeight.Store(request.Args.MinHeight)
	}
}

func (r *relay) newEdits(*relaytest.Websocket) (requests, responses relaytest.Edit) {
	ops := make(chan message.Op, 1024) // responses have the order of the requests

	requests = func(frame []byte) relaytest.Action {
		var request message.Request
		if json.Unmarshal(frame, &request) != nil {
			return relaytest.Close()
		}

		r.noteMinHeight(frame)
		ops <- request.Op
		return relaytest.Forward(frame)
	}

	responses = func(frame []byte) relaytest.Action {
		var response message.Response
		if json.Unmarshal(frame, &response) != nil {
			return relaytest.Close()
		}

		if response.Topic == "" {
			r.mu.Lock()
			r.edit(<-ops, &response)
			r.mu.Unlock()
			frame, _ = json.Marshal(response)
		}
		if response.Status == lostResponse {
			return relaytest.Close()
		}
		return relaytest.Forward(frame)
	}

	return requests, responses
}

func unchanged(message.Op, *message.Response) {}

func replaceIn(r *message.Response, from, to string) {
	r.Response = json.RawMessage(strings.Replace(string(r.Response), from, to, 1))
}

// pruned makes a node respond as if it had pruned all blocks of the test. A real one keeps at least 1,000.
func pruned(op message.Op, r *message.Response) {
	switch op {
	case message.OpStatus:
		replaceIn(r, `"oldest":1,`, `"oldest":100,`)
	case message.OpRecord, message.OpSubscribe:
		r.Status = message.StatusNotFound
	}
}
