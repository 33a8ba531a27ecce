package client

import (
	"context"
	"encoding/json"
	"slices"
	"sync"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// maxBatchBytes limits the JSON of the records in one merge. It is well within the limits of a request, also for
// message.MaxMergeRecords: a signed record has more than 200 bytes.
const maxBatchBytes = message.MaxFrameBytes / 4

// parcel is a record in an outbox.
type parcel struct {
	text  json.RawMessage
	nonce uint64

	done chan struct{} // closed when the following fields are set
	mergeResult
}

// mergeResult says what has become of an attempt to send a record.
type mergeResult struct {
	err       error
	retry     bool // err is temporary
	isExposed bool // a node may have the record
}

// outbox sends records with consecutive nonces of one key, in order, on the connection on which the first nonce was read.
// Whenever no merge is in flight, all records that wait go out in one. So a single record waits for nothing.
//
// A merge is all or none, and its error does not say reliably which record is at fault:
//
//   - After a 4xx, the node has none of the records, so they are sent one by one. Each call gets the response to its own.
//   - After any other failure, the node may have all of them. They are exposed.
//   - After a failure that is no rejection, such as a 429, the records behind are held back. Their calls try again.
//   - A rejected record leaves a gap, which a reading fills once the node has accepted a later record. To sign the later
//     ones again would be unsafe: the versions that OnPending has stored would stay valid.
//
// A record stays in the outbox when its call ends, and no call can cancel a merge.
type outbox struct {
	network *Network
	conn    *connection
	key     *types.PrivateKey // nil for an unsigned record, which no other follows
	number  uint64            // among the outboxes of the key

	mu        sync.Mutex
	queue     []*parcel
	last      *parcel // nil before the first
	isSending bool    // the goroutine of send runs
	isFailed  bool    // a record was not accepted

	// The following fields belong to send.
	gaps    []uint64 // nonces of rejected records
	blocker error    // why the remaining records are held back
}

// add appends a record. The caller has the turn of the key.
func (o *outbox) add(text json.RawMessage, nonce uint64) *parcel {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.last = &parcel{text: text, nonce: nonce, done: make(chan struct{})}
	o.queue = append(o.queue, o.last)

	if !o.isSending {
		o.isSending = true
		go o.send()
	}
	return o.last
}

// drain waits until each record has its result. The caller has the turn of the key.
func (o *outbox) drain(ctx context.Context) error {
	if o.last == nil {
		return nil
	}

	select {
	case <-o.last.done:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (o *outbox) hasFailed() bool {
	o.mu.Lock()
	defer o.mu.Unlock()

	return o.isFailed
}

// send runs until the queue is empty.
func (o *outbox) send() {
	for batch := o.takeBatch(); len(batch) > 0; batch = o.takeBatch() {
		o.deliver(batch)
	}
}

// takeBatch removes the records for one merge from the queue. If there are none, send must end.
func (o *outbox) takeBatch() []*parcel {
	o.mu.Lock()
	defer o.mu.Unlock()

	count, size := 0, 0
	for count < len(o.queue) && size < maxBatchBytes {
		size += len(o.queue[count].text)
		count++
	}

	batch := slices.Clone(o.queue[:count])
	o.queue = slices.Delete(o.queue, 0, count)
	o.isSending = count > 0

	return batch
}

// deliver gives each record of a batch its result.
func (o *outbox) deliver(batch []*parcel) {
	if o.blocker != nil {
		finish(batch, mergeResult{err: o.blocker, retry: true})
		return
	}

	result := o.merge(batch)
	switch {
	case result.err == nil:
		o.fillGaps()
	case !result.isExposed && len(batch) > 1:
		for single := range slices.Chunk(batch, 1) {
			o.deliver(single)
		}
		return
	default:
		o.noteFailure(batch[0].nonce, result.err)
	}

	finish(batch, result)
}

func (o *outbox) merge(batch []*parcel) (result mergeResult) {
	records := make([]json.RawMessage, len(batch))
	for i, p := range batch {
		records[i] = p.text
	}

	result.retry, result.err = o.conn.attempt(o.network.lifetime, func(ctx context.Context, c *connection) error {
		return c.Do(ctx, message.OpMerge, mergeArgs{Pool: records}, nil)
	})

	// A node that stops responds with 503 even if it has forwarded the records.
	result.isExposed = statusOf(result.err)/100 != 4
	return result
}

// noteFailure decides about the records behind one that was not accepted.
func (o *outbox) noteFailure(nonce uint64, err error) {
	switch {
	case isNonceError(err): // another record has the nonce, so there is no gap
	case isRejection(err):
		o.gaps = append(o.gaps, nonce)
	default:
		o.blocker = err
	}

	o.mu.Lock()
	defer o.mu.Unlock()

	o.isFailed = true
}

// fillGaps uses up the nonces of the rejected records. If that fails, closeGap does it for the calls that wait.
func (o *outbox) fillGaps() {
	for _, nonce := range o.gaps {
		_, _ = o.conn.attempt(o.network.lifetime, func(ctx context.Context, c *connection) error {
			return useNonce(ctx, c, NewAccount(*o.key, o.network.ID(), nonce))
		})
	}
	o.gaps = nil
}

func finish(batch []*parcel, result mergeResult) {
	for _, p := range batch {
		p.mergeResult = result
		close(p.done)
	}
}
