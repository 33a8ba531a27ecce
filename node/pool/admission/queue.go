package admission

import (
	"slices"
	"sync"

	"github.com/posnet/posnet/node/pool"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/types"
)

const (
	// maxQueuedRecords is the number of records that may wait for verification: as many as
	// the pool holds. Further clients have to retry. Peers retry only after seconds, so their
	// records have as much room again.
	maxQueuedRecords = pool.MaxRecords
	// maxQueuedDataBytes limits their data in the same way. The number alone would allow 400 MB.
	maxQueuedDataBytes = types.MaxBlockBytes
	// maxQueuedRequests is the number of requests of clients that contain them.
	maxQueuedRequests = 4_096
	// reservedStakeRequests is the number of requests with stake changes that a full queue
	// still accepts, with pool.ReservedForAuthority records. Anybody can fill this room with
	// invalid signatures, but it is free again once they are verified.
	reservedStakeRequests = 64
	// maxVerifyBatch is the number of signatures that are verified at once. More would save
	// little and delay the first of them.
	maxVerifyBatch = 2_000
)

var errQueueFull = errdefs.ResourceExhausted.Errorf("more records are waiting than this node can check: send more slowly, or through another node")

// request is a group of records that arrived together.
type request struct {
	records      []*types.Record
	result       chan<- error    // of a client: receives the error, or nil
	client       *clientHistory  // nil for peers and HTTP clients
	stakeChanges bool            // of a client: all are stake changes, which have reserved room
	peer         types.PublicKey // sender of the records; zero if there is a result
	messageBytes int             // of a peer: the size of the message, whose memory the records may share
}

// queue contains the requests that wait for verification.
type queue struct {
	wake chan struct{} // holds one: there are requests

	mu       sync.Mutex
	requests []request
	records  int                // in requests, or being verified
	pending  map[types.Hash]int // how often each of them is
	data     int                // bytes of their data
	stopped  bool
}

func newQueue() queue {
	return queue{wake: make(chan struct{}, 1), pending: map[types.Hash]int{}}
}

// push adds a request. An empty queue accepts a request of any size.
func (q *queue) push(r request) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	records, requests := maxQueuedRecords, maxQueuedRequests
	maxData := maxQueuedDataBytes
	switch {
	case r.result == nil: // clients cannot take the second half, and messages of one record are frequent
		records, requests = 2*records, 2*records
		maxData *= 2
	case r.stakeChanges:
		records, requests = records+pool.ReservedForAuthority, requests+reservedStakeRequests
	}

	data := dataBytes(r.records)
	switch {
	case q.stopped:
		return errdefs.ErrStopping
	case q.records > 0 && q.records+len(r.records) > records || len(q.requests) >= requests:
		return errQueueFull
	case data > 0 && q.data > 0 && q.data+data > maxData:
		return errQueueFull
	}

	q.data += data
	q.requests = append(q.requests, r)
	q.records += len(r.records)
	for _, record := range r.records {
		q.pending[record.ID()]++
	}
	select {
	case q.wake <- struct{}{}:
	default:
	}
	return nil
}

func dataBytes(records []*types.Record) int {
	size := 0
	for _, r := range records {
		size += len(r.Data)
	}

	return size
}

// popBatch removes the oldest requests, until they have limit records.
func (q *queue) popBatch(limit int) []request {
	q.mu.Lock()
	defer q.mu.Unlock()
	n := 0
	for records := 0; n < len(q.requests) && records < limit; n++ {
		records += len(q.requests[n].records)
	}
	batch := slices.Clone(q.requests[:n])
	q.requests = slices.Delete(q.requests, 0, n)
	return batch
}

// release forgets records that popBatch returned.
func (q *queue) release(records []*types.Record) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.records -= len(records)
	q.data -= dataBytes(records)
	for _, r := range records {
		id := r.ID()
		if n := q.pending[id]; n > 1 {
			q.pending[id] = n - 1
		} else {
			delete(q.pending, id)
		}
	}
}

// contains reports whether a record is in the queue or being verified.
func (q *queue) contains(id types.Hash) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.pending[id] > 0
}

// len returns the number of records in the queue or being verified.
func (q *queue) len() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.records
}

// close refuses all requests, those that wait included.
func (q *queue) close() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.stopped = true
	for _, r := range q.requests {
		if r.result != nil {
			r.result <- errdefs.ErrStopping
		}
	}
	q.requests = nil
}
