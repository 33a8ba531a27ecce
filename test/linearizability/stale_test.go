package linearizability_test

import (
	"context"
	"errors"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
)

// checkStaleReadDetected partitions a node, which then misses a payment. The checker must detect
// the stale read from this node. With minHeight, the read must fail.
func (n *network) checkStaleReadDetected() {
	t := n.t
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), recoveryTimeout)
	defer cancel()
	last := len(n.Nodes) - 1
	n.partition(n.Nodes[:last], n.Nodes[last:])
	payer := &testClient{group: n.clients}
	defer payer.disconnect()
	if err := payer.pay(ctx, account{}); err != nil {
		t.Fatal(err)
	}
	_, err := n.readAt(ctx, last, false)
	var rejection *client.Error
	if !errors.As(err, &rejection) || rejection.Status != message.StatusServiceUnavailable {
		t.Errorf("a read with minHeight from a partitioned node returns %v, want status 503", err)
	}
	if got, err := n.readAt(ctx, last, true); err != nil || got.balance != initialBalance {
		t.Fatalf("a read from a partitioned node returns %v (%v), want the old balance", got, err)
	}
	if isLinearizable(n.clients.history.operations(func(*clientOperation) bool { return true })) {
		t.Error("a stale read is not detected")
	}
	n.heal(n.Nodes[:last], n.Nodes[last:])
	await.NoErrorWithin(t, recoveryTimeout, "the node has the block", func() error { _, err := n.readAt(ctx, last, false); return err })
}

// readAt reads the first account from a node. If pinned is false, it uses minHeight.
func (n *network) readAt(ctx context.Context, node int, pinned bool) (balanceResult, error) {
	n.t.Helper()
	p := &testClient{id: 1, group: n.clients, nodeIndex: node, pinned: pinned}
	defer p.disconnect()
	c, err := p.connect(ctx)
	if err != nil {
		return balanceResult{}, err
	}
	e := clientOperation{client: p.id, node: p.process().Name, pinned: pinned, input: balanceRead{account{}}, callTime: n.clients.history.now()}
	b, err := c.Balance(ctx, n.clients.owners[0][0].address())
	if err == nil {
		e.output, e.height = balanceResult{b.Balance, b.Nonce}, b.Head
		n.clients.history.recordReturned(e)
	}
	return balanceResult{b.Balance, b.Nonce}, err
}
