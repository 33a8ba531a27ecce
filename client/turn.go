package client

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// The calls of one key take turns. In its turn, a call gets a nonce, signs, runs OnPending in its own goroutine, and adds
// its record to the outbox. It waits for the response after its turn, so the next calls sign meanwhile.
//
// These invariants keep a call from paying twice, and from reporting a false outcome:
//
//  1. A nonce is taken only when OnPending has succeeded, and then the record goes to the outbox, whatever becomes of its call.
//  2. A record counts as exposed from then on, until the outbox reports that the node has refused it, or that it was held back.
//  3. A call signs again only if the node has refused that very record, in a merge of its own, for its nonce or time; or if
//     settle has shown that no block can include it. The failure of another record is never a reason.
//  4. A nonce is read only when the outbox is empty, so the node knows all earlier records. Each read opens a new outbox.
//  5. A call shares a read only if that has begun after the call began to wait, and if all has gone well since. In any doubt,
//     it reads for itself. A FundsError needs a balance of its own, and never rests on a pool from before the call.
//  6. With NetworkOptions.Verify, no call shares a read, so each merge has one record.
//  7. A poll only tells a call when to look up its record. It never decides an outcome.

// submit sends a record that no node has accepted.
func (s *submission) submit(ctx context.Context) (retry bool, err error) {
	box, p, retry, err := s.enqueue(ctx)
	if err != nil {
		return retry, err
	}

	s.isExposed = true
	select {
	case <-p.done:
	case <-ctx.Done():
		s.keepSignerUntil(p.done)
		return false, context.Cause(ctx)
	}

	s.isExposed = p.isExposed
	switch {
	case p.err == nil && s.endsInPool:
		s.reportPooled()
	case !s.isSigned && hasReason(p.err, message.ReasonTimeOutOfRange) && s.badTimes < maxBadTimes:
		s.badTimes++
		s.reason = p.err.Error()
		s.pending = Pending{}
	case s.isSigned && isNonceError(p.err):
		s.handleConflict(ctx, box.conn, p.err)
	default:
		return p.retry, p.err
	}

	return false, nil
}

// keepSignerUntil keeps the state of the key after the call has ended. Otherwise the next call would not see the outbox.
func (s *submission) keepSignerUntil(done <-chan struct{}) {
	s.network.signers.join(s.network, s.queue)

	go func() {
		<-done
		s.network.signers.leave(s.queue)
	}()
}

// handleConflict handles a record that the node has refused for its nonce.
func (s *submission) handleConflict(ctx context.Context, c *connection, refusal error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	s.reason = refusal.Error()
	if s.network.options.Verify == nil || s.hasPooledRival(ctx, c) {
		s.pending = Pending{}
	} else {
		s.isExposed = true // a node could claim conflicts to collect several payments
	}
}

func isNonceError(err error) bool { return hasReason(err, message.ReasonNonceConflict) }

// enqueue is the turn of the call.
func (s *submission) enqueue(ctx context.Context) (box *outbox, p *parcel, retry bool, err error) {
	s.queuedAt = time.Now()
	earlierOutboxes := s.shared.outboxes.Load()
	if retry, err := s.takeTurn(ctx); err != nil {
		return nil, nil, retry, err
	}
	defer s.shared.turn.release()

	if !s.canShareRead(earlierOutboxes) {
		if retry, err := s.openOutbox(ctx); err != nil {
			return nil, nil, retry, err
		}
	}

	box = s.shared.outbox
	s.origin.confirm(box.conn.Client)
	if ctx.Err() != nil {
		return nil, nil, false, context.Cause(ctx)
	}

	if s.pending.Record == nil {
		if err := s.sign(box.conn); err != nil {
			s.outcome, s.err = unsent(err)
			return nil, nil, false, err
		}
	}

	text, err := s.pending.Record.MarshalJSON()
	if err != nil {
		return nil, nil, false, err
	}
	return box, box.add(text, s.pending.Record.Nonce), false, nil
}

// takeTurn learns the history before it waits, because a revert can come before the turn.
func (s *submission) takeTurn(ctx context.Context) (retry bool, err error) {
	if s.shared.turn.tryAcquire() {
		return false, nil
	}

	if !s.origin.isKnown {
		p, err := s.shared.poller.await(ctx, immediately, s.noticeTime)
		if err != nil {
			return false, err
		}
		if p.err != nil {
			return p.retry, p.err
		}
		s.origin.confirm(p.conn.Client)
	}
	return false, s.shared.turn.acquire(ctx)
}

// canShareRead reports whether the record can follow those of the current outbox, without a request.
func (s *submission) canShareRead(earlierOutboxes uint64) bool {
	box, b := s.shared.outbox, s.shared.budget

	// With Verify: a node that lies could refuse a batch, and collect each payment under two nonces.
	isBatchable := s.isSigned && s.pending.Record == nil && s.network.options.Verify == nil
	if !isBatchable || box == nil || box.number <= earlierOutboxes {
		return false
	}

	isIntact := b.conn == box.conn && box.conn.Err() == nil && !box.hasFailed()
	fitsPool := b.nonce-b.account.Nonce < ledger.MaxNonceGap
	isCovered := requiredTokens(s.template) <= b.available(s.endsInPool)

	return isIntact && fitsPool && isCovered && !s.origin.isAbandoned(box.conn.Client)
}

// openOutbox replaces the outbox when it is empty, and reads what is needed to sign.
func (s *submission) openOutbox(ctx context.Context) (retry bool, err error) {
	shared := s.shared
	if shared.outbox != nil {
		if err := shared.outbox.drain(ctx); err != nil {
			return false, err
		}
	}
	shared.budget = shared.trustedBudget()
	shared.outbox = nil

	return s.network.attempt(ctx, func(ctx context.Context, c *connection) error {
		if s.origin.isAbandoned(c.Client) {
			return fmt.Errorf("nothing was sent: %w", ErrReverted)
		}

		number := shared.outboxes.Add(1)
		if s.pending.Record != nil { // it keeps its nonce, so no record can follow it
			shared.budget = budget{}
		} else if err := s.readAccount(ctx, c); err != nil {
			return err
		}

		shared.outbox = &outbox{network: s.network, conn: c, number: number}
		if s.isSigned {
			shared.outbox.key = new(*s.options.Key) // the outbox can outlast the call
		}
		return nil
	})
}

// readAccount renews the budget and checks the funds. For an unsigned record, it also chooses the time.
func (s *submission) readAccount(ctx context.Context, c *connection) error {
	account := s.template.Sender
	if s.isSigned {
		account = types.KeyedAccount(s.signer)
	}

	query := fundsQuery{account: account, amount: requiredTokens(s.template), countsIncome: s.endsInPool, since: s.queuedAt}
	err := s.shared.budget.checkFunds(ctx, c, query)
	if hasResponded := err == nil || statusOf(err) != 0; hasResponded {
		s.origin.confirm(c.Client)
	}
	if err != nil || s.isSigned {
		return err
	}

	status, err := c.Status(ctx)
	if err == nil {
		s.template.Time, err = unsignedTime(status)
	}
	return err
}

// sign creates the record with the next nonce of the budget, and takes that nonce if OnPending succeeds.
func (s *submission) sign(c *connection) error {
	b := &s.shared.budget
	record := new(*s.template)
	record.Nonce = b.nonce

	if s.isSigned {
		record.Time = signedTime()
		record.Sign(s.network.ID(), *s.options.Key)
	} else {
		record.Finalize()
	}

	pending := Pending{NetworkID: s.network.ID(), Height: b.account.Head, Record: record, Reverts: c.reverts.Load()}
	if s.options.OnPending != nil {
		if err := s.options.OnPending(pending); err != nil {
			return err
		}
	}

	s.pending = pending
	b.spend(record)
	return nil
}
