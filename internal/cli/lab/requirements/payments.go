package requirements

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

// partAmount is an amount that a funded account can pay once, but not twice.
const partAmount = 60

// paymentChecks cause one block each. They spend only tokens from earlier blocks, because a builder may order a block
// freely, and may ignore its records in the balances.
type paymentChecks struct {
	*driver
	builder *builderChecks

	paid dialogue.Record // a payment of partAmount that is in a block
}

// payment is a record with the balance of its sender.
type payment struct {
	dialogue.Record
	balance int
}

func newPayment(sender string, amount, balance int) payment {
	return payment{dialogue.NewRecord(sender, amount), balance}
}

func (c *paymentChecks) checkPay(ctx context.Context) error {
	if err := c.emptyPool(ctx); err != nil {
		return err
	}

	mints := c.builder.batch
	if slices.ContainsFunc(mints, func(r dialogue.Record) bool { return c.ledger.packed[r.Receiver].copies != 1 }) {
		return inconclusiveError(`needs "pack"`)
	}

	part := newPayment(mints[0].Receiver, partAmount, mintAmount)
	c.paid = part.Record
	return c.checkOutcomes(ctx, part, newPayment(mints[1].Receiver, mintAmount, mintAmount))
}

func (c *paymentChecks) checkOverdraft(ctx context.Context) error {
	return c.checkOutcomes(ctx,
		newPayment(uuid.NewString(), 1, 0),
		newPayment(c.builder.operations.mint.Receiver, mintAmount+1, mintAmount))
}

func (c *paymentChecks) checkBalance(ctx context.Context) error {
	return c.checkOutcomes(ctx,
		newPayment(c.paid.Sender, partAmount, mintAmount-partAmount),
		newPayment(c.paid.Receiver, partAmount, partAmount))
}

func (c *paymentChecks) checkDoubleSpend(ctx context.Context) error {
	sender := c.builder.operations.mint.Receiver
	first := newPayment(sender, partAmount, mintAmount)
	second := newPayment(sender, partAmount, mintAmount)
	if err := c.submit(ctx, first, second); err != nil {
		return err
	}

	if c.ledger.isPacked(first.Record) && c.ledger.isPacked(second.Record) {
		return fmt.Errorf("an account with %d tokens has paid %d twice", mintAmount, partAmount)
	}
	return nil
}

// checkOutcomes expects exactly those payments in a block that their senders can pay.
func (c *paymentChecks) checkOutcomes(ctx context.Context, payments ...payment) error {
	if err := c.submit(ctx, payments...); err != nil {
		return err
	}

	for _, p := range payments {
		switch isPacked := c.ledger.isPacked(p.Record); {
		case isPacked && p.Amount > p.balance:
			return fmt.Errorf("a payment of %d is in a block, although its sender had %d", p.Amount, p.balance)
		case !isPacked && p.Amount <= p.balance:
			return fmt.Errorf("a payment of %d is in no block, although its sender had %d", p.Amount, p.balance)
		}
	}
	return nil
}

// submit returns when the server has packed, dropped or rejected each payment. A mint follows them: its block is the
// evidence that the builder has run.
func (c *paymentChecks) submit(ctx context.Context, payments ...payment) error {
	if err := c.emptyPool(ctx); err != nil {
		return err
	}

	for _, p := range payments {
		if err := c.merge(ctx, p.Record); err != nil && !isRejection(err) {
			return err
		}
	}

	mint := newMint()
	if err := c.merge(ctx, mint); err != nil {
		return err
	}
	if err := c.awaitArrival(ctx, mint); err != nil {
		return err
	}
	if err := c.causeBlock(ctx, time.Now(), func() bool { return c.ledger.isPacked(mint) }); err != nil {
		return err
	}

	problem := errors.New("a payment is still in the pool after the block")
	isPooled := func(p payment) bool { return c.ledger.isPooled(p.Record) }
	return c.await(ctx, "an empty pool", problem, func() bool { return !slices.ContainsFunc(payments, isPooled) })
}

func isRejection(err error) bool {
	status, ok := errors.AsType[dialogue.StatusError](err)
	return ok && status.Got >= http.StatusBadRequest
}
