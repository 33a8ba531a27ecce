package loadgen

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/pause"
)

// rejectionDelay is how long a sender in a closed loop pauses after a rejection: about
// as long as a block takes.
const rejectionDelay = 10 * time.Millisecond

// sender sends the records of its accounts, through one node at a time.
type sender struct {
	generator *Generator
	number    int        // of this sender
	accounts  []*account // all of them
	// ready has an account once for each record that it may send, again or first. With those
	// that wait for a commit these are Options.InFlight.
	ready    chan *account
	requests int         // sent, for the schedule
	rejected atomic.Bool // since the last request
}

// resend makes the sender send all pending records again: the last node may have lost what it accepted.
func (s *sender) resend() {
	s.generator.mu.Lock()
	defer s.generator.mu.Unlock()
	for _, a := range s.accounts {
		for _, t := range a.pending {
			a.sendAgain(t)
		}
	}
}

// send sends records until ctx ends, the connection ends, or a commit takes too long.
func (s *sender) send(ctx context.Context, c *client.Client) {
	s.resend()
	check := time.NewTicker(s.generator.options.CommitTimeout / 4)
	defer check.Stop()
	for {
		due := s.awaitTurn(ctx)
		select {
		case <-ctx.Done():
			return
		case <-c.Done():
			return
		case <-check.C:
			if s.isOverdue() {
				return
			}
		case a := <-s.ready:
			if s.sendBatch(ctx, c, s.nextBatch(a, due)) != nil {
				return
			}
		}
	}
}

// awaitTurn waits until the next request is due, and returns when that was. It returns the zero time
// in a closed loop, where a record is due when it is sent.
func (s *sender) awaitTurn(ctx context.Context) time.Time {
	g := s.generator
	if g.options.Rate == 0 {
		if s.rejected.Swap(false) {
			pause.For(ctx, rejectionDelay)
		}
		return time.Time{}
	}
	records := (s.requests*len(g.senders) + s.number) * g.options.BatchSize
	due := g.began.Add(time.Duration(float64(records) / float64(g.options.Rate) * float64(time.Second)))
	pause.For(ctx, time.Until(due))
	return due
}

// isOverdue reports whether an account waits too long for its next commit.
func (s *sender) isOverdue() bool {
	g := s.generator
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, a := range s.accounts {
		if len(a.pending) > 0 && !a.pending[0].resend && time.Since(a.pending[0].sent) > g.options.CommitTimeout {
			return true
		}
	}
	return false
}

// nextBatch takes the records of a request from the ready accounts, of which a is the
// first.
func (s *sender) nextBatch(a *account, due time.Time) []*transfer {
	g := s.generator
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	if due.IsZero() {
		due = now
	}
	var batch []*transfer
	for {
		if t := a.next(due, g.stopping); t != nil {
			t.sent = now
			if t.firstSent.IsZero() {
				t.firstSent = t.sent
				g.stats.InFlight++
				g.stats.Sent++
			}
			batch = append(batch, t)
		}
		if len(batch) == g.options.BatchSize {
			return batch
		}
		select {
		case a = <-s.ready:
		default:
			return batch
		}
	}
}

func (s *sender) sendBatch(ctx context.Context, c *client.Client, batch []*transfer) error {
	if len(batch) == 0 {
		return nil
	}
	s.requests++
	encoded := make([]json.RawMessage, len(batch))
	for i, t := range batch {
		encoded[i] = t.encoded
	}
	err := c.SendMerge(ctx, encoded, func(err error) { s.onResponse(batch, err) })
	for _, t := range batch {
		t.account.signAhead(s.generator.options.maxPerBatch()) // while these are in flight
	}
	return err
}

// onResponse enqueues the records of a rejected request. If the connection has ended,
// resend does that.
func (s *sender) onResponse(batch []*transfer, err error) {
	var rejection *client.Error
	if !errors.As(err, &rejection) {
		return
	}
	g := s.generator
	g.mu.Lock()
	defer g.mu.Unlock()
	if !rejection.IsTemporary() {
		g.fail(fmt.Errorf("a node rejected a transfer with status %d: %w", rejection.Status, err))
		return
	}
	s.rejected.Store(true)
	g.stats.Rejected += len(batch)
	for _, t := range batch {
		if slices.Contains(t.account.pending, t) { // else it was committed nevertheless
			t.account.sendAgain(t)
		}
	}
}
