package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
)

// afterReverts makes a node report a number of reverts.
func afterReverts(count int) func(message.Op, *message.Response) {
	return func(op message.Op, r *message.Response) {
		if op == message.OpStatus {
			replaceIn(r, `{`, fmt.Sprintf(`{"reverts":%d,`, count))
		}
	}
}

// revertibleNode is a network of one node behind a relay. Its checkpoint is the genesis.
type revertibleNode struct {
	*relay

	design  *topologytest.Design
	node    *inprocess.Node
	reverts int
}

func startRevertibleNode(t *testing.T, rule string, fields ...string) *revertibleNode {
	r := &revertibleNode{design: newDesign(t, 1, rule, fields...)}
	r.node = inprocess.Start(t, r.design, 0).Nodes[0]
	r.relay = startRelay(t, r.node.Addresses().API, unchanged)

	return r
}

func (r *revertibleNode) revert(t *testing.T) {
	r.node.Stop()

	r.reverts++
	r.setEdit(afterReverts(r.reverts))
	r.node = inprocess.Start(t, r.design, 0).Nodes[0]
	r.SetTarget(r.node.Addresses().API)
}

// reset starts a network with another id at the same URL.
func (r *revertibleNode) reset(t *testing.T, rule string, fields ...string) {
	r.node.Stop()

	r.reverts = 0
	r.setEdit(unchanged)
	r.design = newDesign(t, 1, rule, fields...)
	r.node = inprocess.Start(t, r.design, 0).Nodes[0]
	r.SetTarget(r.node.Addresses().API)
}

// submitPayment returns a pending payment, as a program would read it from its file.
func submitPayment(t *testing.T, n *client.Network, amount uint64) (pending client.Pending) {
	t.Helper()

	outcome, err := n.Submit(t.Context(), client.Transfer(shop, amount, nil), client.SendOptions{Key: &payer})
	if err != nil {
		t.Fatal(err)
	}

	stored, _ := json.Marshal(outcome.Pending)
	if err := json.Unmarshal(stored, &pending); err != nil {
		t.Fatal(err)
	}
	return pending
}

func wantReverted(t *testing.T, err error) {
	t.Helper()

	if !errors.Is(err, client.ErrReverted) || !errors.Is(err, client.ErrOtherNetwork) {
		t.Fatalf("got %v, want %v", err, client.ErrReverted)
	}
}

func TestPaymentsAfterRevertUseNewHistory(t *testing.T) {
	t.Parallel()
	r := startRevertibleNode(t, atOnce)
	n := connect(t, r.url)
	pay(t.Context(), n, 100).want(t, client.Committed, "")

	r.revert(t)
	head := pay(t.Context(), n, 1).want(t, client.Committed, "").Height

	// Without the height, only a node with all blocks could settle the payment.
	pending := submitPayment(t, n, 2)
	if pending.Height < head {
		t.Errorf("the payment is pending since height %d, want %d", pending.Height, head)
	}
	resultOf(n.Resolve(t.Context(), pending, client.SendOptions{})).want(t, client.Committed, "")
	wantBalance(t, n, shop, 3)
}

func TestResolveResendsOnlyPaymentsOfNewHistory(t *testing.T) {
	t.Parallel()
	r := startRevertibleNode(t, inPairs)
	n := connect(t, r.url)

	abandoned := submitPayment(t, n, 100)
	r.revert(t)
	current := submitPayment(t, n, 1)

	// The node loses its pool, and reports no reverts when it returns.
	r.node.Stop()
	r.setEdit(unchanged)
	r.node.Start()
	if _, err := n.Submit(t.Context(), client.Mint(payerAccount, 1), client.SendOptions{}); err != nil {
		t.Fatal(err)
	}

	wantReverted(t, resultOf(n.Resolve(t.Context(), abandoned, client.SendOptions{Key: &payer})).err)
	resultOf(n.Resolve(t.Context(), current, client.SendOptions{})).want(t, client.Committed, "")
	wantBalance(t, n, shop, 1)
}

func TestRevertEndsRetriesOfPayment(t *testing.T) {
	t.Parallel()
	r := startRevertibleNode(t, atOnce)
	n := connect(t, r.url)

	refused, noteRefusal := context.WithTimeout(t.Context(), await.Timeout)
	defer noteRefusal()
	r.setEdit(func(op message.Op, response *message.Response) {
		if op == message.OpMerge {
			response.Status = message.StatusTooManyRequests
			noteRefusal()
		}
	})

	done := startPayment(t.Context(), n, 5)
	<-refused.Done()
	r.revert(t)

	wantReverted(t, (<-done).err)
	wantBalance(t, n, shop, 0)
}

func TestRevertedArchiveSettlesNoEarlierPayment(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	prunedURL := startRelay(t, urls[0], pruned).url
	pending := pay(t.Context(), connect(t, prunedURL), 5).want(t, client.Unknown, "pruned").Pending

	// The client knows only the pruned node at first, so that it is certain to begin there.
	known := []string{prunedURL}
	discover := func(context.Context) ([]string, error) { return known, nil }
	n, err := client.Connect(t.Context(), nil, client.NetworkOptions{Discover: discover})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()

	known = append(known, startRelay(t, urls[0], afterReverts(1)).url)
	wantReverted(t, resultOf(n.Resolve(t.Context(), pending, client.SendOptions{})).err)
}

// A record with the missing nonce would let the next block include the abandoned payment.
func TestAbandonedPaymentClosesNoGap(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 1, atOnce)
	n := connect(t, startRelay(t, urls[0], afterReverts(1)).url)

	abandoned := client.Pending{NetworkID: n.ID(), Record: client.NewAccount(payer, n.ID(), 1).Transfer(shop, 5)}
	if err := nodes.Nodes[0].Dial().Merge(t.Context(), abandoned.Record); err != nil {
		t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	untilFirstWait := client.SendOptions{Key: &payer, OnWait: func(string) { cancel() }}

	resultOf(n.Resolve(ctx, abandoned, untilFirstWait)).want(t, client.Unknown, "")
	wantBalance(t, n, shop, 0)
}

func TestRevertEndsFollower(t *testing.T) {
	t.Parallel()
	r := startRevertibleNode(t, atOnce)
	n := connect(t, r.url)
	pay(t.Context(), n, 1).want(t, client.Committed, "")

	ctx, cancel := context.WithTimeout(t.Context(), await.Timeout)
	defer cancel()
	revert := func(uint64) error {
		r.revert(t)
		return nil
	}

	wantReverted(t, followError(ctx, n, client.FollowOptions{OnHeight: revert}))
}

// A revert keeps the network id, so the id does not prove that the nodes merely lag.
func TestFollowersRefusePositionOfAbandonedHistory(t *testing.T) {
	t.Parallel()
	nodes, urls := startNodes(t, 1, atOnce)
	reverted := startRelay(t, urls[0], afterReverts(1))

	pinned, err := client.Connect(t.Context(), []string{reverted.url}, client.NetworkOptions{ID: nodes.Genesis.Network()})
	if err != nil {
		t.Fatal(err)
	}
	defer pinned.Close()

	var wg sync.WaitGroup
	wantEnd(t, &wg, pinned, client.FollowOptions{From: 5000}, client.ErrBeyondHead.Error())
	wg.Wait()
}

func TestReadsStayMonotonicAfterRevert(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	head := pay(t.Context(), connect(t, urls...), 5).want(t, client.Committed, "").Height

	for name, seePayment := range map[string]func(*client.Network){
		"a read":     func(n *client.Network) { wantBalance(t, n, shop, 5) },
		"a follower": func(n *client.Network) { follow(t, n, client.FollowOptions{})(5) },
	} {
		reverted := startRelay(t, urls[0], afterReverts(1))
		n := connect(t, reverted.url)
		seePayment(n)

		wantBalance(t, n, shop, 5)
		if got := reverted.minHeight.Load(); got < head {
			t.Errorf("%s has seen block %d, but the next read accepts a node at height %d", name, head, got)
		}
	}
}
