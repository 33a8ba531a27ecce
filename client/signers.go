package client

import (
	"sync"
	"sync/atomic"

	"github.com/posnet/posnet/node/types"
)

// unsignedQueues is how many unsigned records are made and sent at the same time. They need no order, but each needs a
// status of its own. Without a limit, thousands of requests could wait for each other until they time out.
const unsignedQueues = 64

// queueID selects the calls that take turns: all of one key, or a part of those with unsigned records.
type queueID struct {
	key    types.PublicKey // zero for unsigned records
	number uint32          // among the queues of unsigned records
}

// signerState is shared by the running submissions of one queue.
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

// maxIdleKeys limits the budgets that are kept between calls. Each has about 175 bytes.
const maxIdleKeys = 10_000

// signerTable has the keys with running submissions, and the budgets of others.
type signerTable struct {
	unsignedCalls atomic.Uint32

	mu    sync.Mutex
	byKey map[queueID]*signerState
	idle  map[queueID]budget // without it, each call in a loop of Submit would read the pool
}

// chooseQueue returns the queue for a new call.
func (t *signerTable) chooseQueue(key types.PublicKey, isSigned bool) queueID {
	if isSigned {
		return queueID{key: key}
	}
	return queueID{number: t.unsignedCalls.Add(1) % unsignedQueues}
}

func (t *signerTable) join(n *Network, id queueID) *signerState {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.byKey == nil {
		t.byKey = map[queueID]*signerState{}
		t.idle = map[queueID]budget{}
	}
	if t.byKey[id] == nil {
		t.byKey[id] = &signerState{poller: newPoller(n, id.key), turn: make(semaphore, 1), budget: t.idle[id]}
		delete(t.idle, id)
	}

	t.byKey[id].users.Add(1)
	return t.byKey[id]
}

func (t *signerTable) leave(id queueID) {
	t.mu.Lock()
	defer t.mu.Unlock()

	s := t.byKey[id]
	if s.users.Add(-1) > 0 {
		return
	}

	s.poller.stop()
	delete(t.byKey, id)

	if len(t.idle) == maxIdleKeys {
		clear(t.idle) // each key then reads the pool once
	}
	t.idle[id] = s.trustedBudget()
}
