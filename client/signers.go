package client

import (
	"sync"
	"sync/atomic"

	"github.com/posnet/posnet/node/types"
)

// signerState is shared by the running submissions of one key. Unsigned records have the zero key.
type signerState struct {
	users  atomic.Int32 // changes under signerTable.mu
	poller *poller

	outboxes atomic.Uint64 // the number of the newest outbox

	turn   semaphore // held from choosing a nonce until the record is in the outbox; guards the following fields
	outbox *outbox   // nil before the first record
	budget budget    // after the records that were added to the outbox
}

// trustedBudget returns the budget, or none if a node may lack a record that it counts.
func (s *signerState) trustedBudget() budget {
	if s.outbox != nil && s.outbox.hasFailed() {
		return budget{}
	}
	return s.budget
}

// maxIdleKeys limits the budgets that are kept between calls. Each has about 150 bytes.
const maxIdleKeys = 10_000

// signerTable has the keys with running submissions, and the budgets of others.
type signerTable struct {
	mu    sync.Mutex
	byKey map[types.PublicKey]*signerState
	idle  map[types.PublicKey]budget // without it, each call in a loop of Submit would read the pool
}

func (t *signerTable) join(n *Network, key types.PublicKey) *signerState {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.byKey == nil {
		t.byKey = map[types.PublicKey]*signerState{}
		t.idle = map[types.PublicKey]budget{}
	}
	if t.byKey[key] == nil {
		t.byKey[key] = &signerState{poller: newPoller(n, key), turn: make(semaphore, 1), budget: t.idle[key]}
		delete(t.idle, key)
	}

	t.byKey[key].users.Add(1)
	return t.byKey[key]
}

func (t *signerTable) leave(key types.PublicKey) {
	t.mu.Lock()
	defer t.mu.Unlock()

	s := t.byKey[key]
	if s.users.Add(-1) > 0 {
		return
	}

	s.poller.stop()
	delete(t.byKey, key)

	if len(t.idle) == maxIdleKeys {
		clear(t.idle) // each key then reads the pool once
	}
	t.idle[key] = s.trustedBudget()
}
