package requirements

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

const (
	// mintAmount is the balance of each account that the check funds.
	mintAmount = 100
	// pollInterval keeps the log of a server readable that prints each request.
	pollInterval = 250 * time.Millisecond
	// maxAttempts limits the repetitions of a step that a correct server can spoil by its timing.
	maxAttempts = 3
)

// errNoBlock means that the records which should make a block had no effect.
var errNoBlock = errors.New("a block is due, but the builder has not packed the records")

// driver sends records to a server, and waits for their effects.
type driver struct {
	options Options
	client  *dialogue.Client
	ledger  *ledger
	sent    []dialogue.Record // the accepted ones, oldest first
}

func newMint() dialogue.Record { return dialogue.NewRecord(uuid.Nil.String(), mintAmount) }

func (d *driver) merge(ctx context.Context, records ...dialogue.Record) error {
	for _, r := range records {
		d.ledger.own[r.Receiver] = true
	}
	if err := d.client.Merge(ctx, records...); err != nil {
		return err
	}

	d.sent = append(d.sent, records...)
	return nil
}

// watch refreshes the ledger until isDone, and reports whether that happened. It gives up only after an observation
// that began after the deadline, so a pause of this process cannot hide an effect.
func (d *driver) watch(ctx context.Context, what string, deadline time.Time, isDone func() bool) (bool, error) {
	for {
		isLast := !time.Now().Before(deadline)
		if err := d.ledger.refresh(ctx); err != nil {
			return false, err
		}
		if done := isDone(); done || isLast {
			return done, nil
		}

		left := max(0, time.Until(deadline))
		d.options.OnWait(what, left)
		if !pause.For(ctx, min(pollInterval, left)) {
			return false, ctx.Err()
		}
	}
}

// await waits for an effect that is due, and returns the problem if it does not occur.
func (d *driver) await(ctx context.Context, what string, problem error, isDone func() bool) error {
	limit := builderInterval + d.options.Timeout

	done, err := d.watch(ctx, "waiting for "+what, time.Now().Add(limit), isDone)
	if err == nil && !done {
		return fmt.Errorf("%w (waited %v)", problem, limit)
	}
	return err
}

// awaitArrival waits until records are in the pool or in a block. Status 202 does not promise that they already are.
func (d *driver) awaitArrival(ctx context.Context, records ...dialogue.Record) error {
	problem := errors.New("a valid record is neither in the pool nor in a block")
	haveArrived := func() bool { return !slices.ContainsFunc(records, d.ledger.isMissing) }

	return d.await(ctx, "the records", problem, haveArrived)
}

// causeBlock adds mints to a pool that is not empty until a block is due, and waits until isDone. The oldest record
// was already in the pool at the time since.
func (d *driver) causeBlock(ctx context.Context, since time.Time, isDone func() bool) error {
	if d.options.Span == 0 {
		return d.fillPool(ctx, isDone)
	}

	done, err := d.watch(ctx, "letting the span pass", since.Add(d.options.Span+clockTolerance), isDone)
	if err != nil || done {
		return err
	}
	if err := d.merge(ctx, newMint()); err != nil {
		return err
	}
	return d.await(ctx, "a block", errNoBlock, isDone)
}

// fillPool adds one mint at a time, because a server can drop an overdraft before it counts the records.
func (d *driver) fillPool(ctx context.Context, isDone func() bool) error {
	hasArrived := func() bool { return true }
	hasRoom := func() bool { return len(d.ledger.pool) > 0 && len(d.ledger.pool) < blockSize && hasArrived() }

	for range blockSize {
		err := d.await(ctx, "a block", errNoBlock, func() bool { return isDone() || hasRoom() })
		if err != nil || isDone() {
			return err
		}

		mint := newMint()
		if err := d.merge(ctx, mint); err != nil {
			return err
		}
		hasArrived = func() bool { return d.ledger.isPooled(mint) }
	}
	return d.await(ctx, "a block", errNoBlock, isDone)
}

// emptyPool makes the server pack what is left in its pool. A mint stays there if it arrives during a build.
func (d *driver) emptyPool(ctx context.Context) error {
	isEmpty := func() bool { return len(d.ledger.pool) == 0 }

	err := d.causeBlock(ctx, time.Now(), isEmpty)
	switch {
	case !errors.Is(err, errNoBlock):
		return err
	case slices.ContainsFunc(d.ledger.pool, d.ledger.isForeign):
		return inconclusiveError("other records stay in the pool: stop other clients, and restart the server")
	}
	return errors.New("the builder leaves records in the pool")
}
