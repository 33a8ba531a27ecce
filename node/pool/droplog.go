package pool

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/types"
)

// The causes for which the pool drops records that are valid in themselves. DropError wraps them.
var (
	// ErrNonceUsed means that a block has used the nonce of a record.
	ErrNonceUsed = errors.New("the nonce was used")
	// ErrNonceGap means that a lower nonce of the signer is missing.
	ErrNonceGap = errors.New("a lower nonce is missing")
)

// dropError has the text for the sender, and a cause that is no part of the text.
type dropError struct {
	text  string
	cause error
}

func dropErrorf(cause error, format string, args ...any) error {
	return &dropError{text: fmt.Sprintf(format, args...), cause: cause}
}

func (e *dropError) Error() string { return e.text }

func (e *dropError) Unwrap() error { return e.cause }

// MaxDropped is the number of dropped records whose reasons are remembered, so that
// their senders can ask for some minutes; they take about 3 MB.
const MaxDropped = 10_000

// dropLog remembers why records were dropped, the newest MaxDropped of them. Pool.mu guards it.
type dropLog struct {
	reasons map[types.Hash]error
	ids     [MaxDropped]types.Hash // of reasons, as a ring
	next    int                    // in ids
	total   uint64
}

// add remembers why a record was dropped; the last reason counts.
func (d *dropLog) add(id types.Hash, reason error) {
	d.total++
	if _, known := d.reasons[id]; !known {
		delete(d.reasons, d.ids[d.next])
		d.ids[d.next] = id
		d.next = (d.next + 1) % MaxDropped
	}
	d.reasons[id] = reason
}

// DropReason returns why a record was dropped, and whether that is known.
func (p *Pool) DropReason(id types.Hash) (reason string, ok bool) {
	if err := p.DropError(id); err != nil {
		return err.Error(), true
	}
	return "", false
}

// DropError returns why a record was dropped, or nil if that is not known.
func (p *Pool) DropError(id types.Hash) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dropped.reasons[id]
}

// DroppedTotal returns how many records were dropped so far.
func (p *Pool) DroppedTotal() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dropped.total
}
