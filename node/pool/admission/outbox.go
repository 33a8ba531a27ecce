package admission

import (
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/posnet/posnet/internal/basics/clock"
	"github.com/posnet/posnet/node/types"
)

const (
	// maxGossipDelay is how long records may wait for others under load.
	maxGossipDelay = 50 * time.Millisecond
	// Up to promptGossipRate messages per second, with bursts of promptGossipBurst, cost little and never wait.
	promptGossipRate  = 100
	promptGossipBurst = 50
)

// outbox combines the gossip of a busy node. Each message costs every peer some system calls and a batch of
// signatures, however few records it has. It is safe for concurrent use.
type outbox struct {
	clock  clock.Clock
	send   func(records []byte)
	onSent func([]*types.Record)

	mu      sync.Mutex
	prompt  *rate.Limiter
	busyAt  time.Time // when prompt was last exceeded
	due     time.Time // no record waits beyond it
	records []*types.Record
	timer   clock.Timer // nil without records
}

func newOutbox(c clock.Clock, send func(records []byte), onSent func([]*types.Record)) *outbox {
	return &outbox{clock: c, send: send, onSent: onSent, prompt: rate.NewLimiter(promptGossipRate, promptGossipBurst)}
}

// add sends records to the peers, at once or within maxGossipDelay.
func (o *outbox) add(records []*types.Record) {
	if len(records) == 0 {
		return
	}

	o.mu.Lock()
	defer o.mu.Unlock()

	now := o.clock.Now()
	if !o.prompt.AllowN(now, 1) {
		o.busyAt = now
	}
	isBusy := now.Sub(o.busyAt) < maxGossipDelay

	o.records = append(o.records, records...)
	switch {
	case !isBusy || !now.Before(o.due) || len(o.records) >= maxGossipRecords:
		o.sendAll()
	case o.timer == nil:
		o.timer = o.clock.AfterFunc(min(maxGossipDelay, o.due.Sub(now)), o.flush)
	}
}

func (o *outbox) setSlack(slack time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.due = o.clock.Now().Add(slack)
	if slack < maxGossipDelay { // the timer may be too late
		o.sendAll()
	}
}

func (o *outbox) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.sendAll()
}

// sendAll holds the lock while it sends, so that the nonces of a signer stay in order.
func (o *outbox) sendAll() {
	if o.timer != nil {
		o.timer.Stop()
		o.timer = nil
	}

	gossip(o.records, o.send)
	o.onSent(o.records)
	o.records = nil
}
