package client

import (
	"context"
	"sync"
)

// origin ties a call to the history on which it began: that of the first response to a request made for it.
// The count that the Network knows at the start would not do. Just after a revert, it is still that of the old history.
type origin struct {
	reverts uint32
	isKnown bool
}

// confirm takes note of a response on a connection.
func (o *origin) confirm(c *Client) {
	if !o.isKnown {
		*o = origin{reverts: c.reverts.Load(), isKnown: true}
	}
}

// isAbandoned reports whether a connection has a later history.
func (o *origin) isAbandoned(c *Client) bool { return o.isKnown && c.reverts.Load() > o.reverts }

// paymentTable has the running calls that send records.
type paymentTable struct {
	mu      sync.Mutex
	cancels map[context.Context]context.CancelCauseFunc
}

// begin returns a context that also ends with EndPayments.
func (t *paymentTable) begin(parent context.Context) (context.Context, func()) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.cancels == nil {
		t.cancels = map[context.Context]context.CancelCauseFunc{}
	}
	ctx, cancel := context.WithCancelCause(parent)
	t.cancels[ctx] = cancel

	return ctx, func() {
		t.mu.Lock()
		defer t.mu.Unlock()

		delete(t.cancels, ctx)
		cancel(nil)
	}
}

// EndPayments ends all running calls that send or resolve a record. Their errors match cause. Later calls work.
//
// Call it with ErrReverted before a revert, as posnettest does for its client. Otherwise a call that no node has
// responded to cannot know that it began before the revert, and pays on the new history.
func (n *Network) EndPayments(cause error) {
	n.payments.mu.Lock()
	defer n.payments.mu.Unlock()

	for _, cancel := range n.payments.cancels {
		cancel(cause)
	}
}
