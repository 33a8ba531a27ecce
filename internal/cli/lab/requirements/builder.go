package requirements

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
)

// builderChecks cause two blocks of mints. The first one also takes earlier records out of the pool, so that the
// content of the second one is known.
type builderChecks struct {
	*driver
	operations *operationChecks

	batch               []dialogue.Record // the first records of the second block
	sendTime, batchTime time.Time         // the batch arrived between these times
}

const errLate = inconclusiveError("the server responds too slowly for this span: use a longer one")

var errReplaced = errors.New("a record disappeared from the pool when the next one arrived")

func (c *builderChecks) checkBuild(ctx context.Context) error {
	return c.causeBlock(ctx, time.Now(), func() bool { return c.ledger.isTaken(c.operations.mint) })
}

func (c *builderChecks) checkMint(ctx context.Context) error {
	problem := errors.New("a record from the account of zeros has left the pool, but is in no block")
	if c.ledger.isPooled(c.sent[len(c.sent)-1]) {
		problem = errReplaced
	}

	return c.await(ctx, "a block", problem, func() bool { return c.ledger.isPacked(c.operations.mint) })
}

func (c *builderChecks) checkClear(ctx context.Context) error {
	problem := errors.New("a record is in a block, and still in the pool")
	isInBoth := func(r dialogue.Record) bool { return c.ledger.isPacked(r) && c.ledger.isPooled(r) }

	err := c.await(ctx, "an empty pool", problem, func() bool { return !slices.ContainsFunc(c.sent, isInBoth) })
	if err != nil {
		return err
	}
	return c.emptyPool(ctx)
}

func (c *builderChecks) checkBatch(ctx context.Context) error {
	if err := c.emptyPool(ctx); err != nil {
		return err
	}

	c.batch = []dialogue.Record{newMint(), newMint()}
	c.sendTime = time.Now()
	if err := c.merge(ctx, c.batch...); err != nil {
		return err
	}

	err := c.awaitArrival(ctx, c.batch...)
	c.batchTime = time.Now()
	return err
}

// checkWait tries again if a delay has moved the records so far apart that a block was correct.
func (c *builderChecks) checkWait(ctx context.Context) error {
	for attempt := 1; ; attempt++ {
		err := c.watchBatch(ctx)
		if !errors.Is(err, errLate) || attempt == maxAttempts {
			return err
		}
		if err := c.checkBatch(ctx); err != nil {
			return err
		}
	}
}

// watchBatch waits for longer than the span, to detect a builder that looks at the age of the oldest record.
func (c *builderChecks) watchBatch(ctx context.Context) error {
	const what = "making sure that no block comes"
	isTaken := func() bool { return slices.ContainsFunc(c.batch, c.ledger.isTaken) }
	span := c.options.Span
	problem := errors.New("the builder took a pool of only two records")

	if span > 0 { // a third record detects the old rule, and a span that is much too short
		third := newMint()
		if _, err := c.watch(ctx, what, c.sendTime.Add((span-MinSpan)*2/3), isTaken); err != nil {
			return err
		}
		if err := c.merge(ctx, third); err != nil {
			return err
		}
		if err := c.awaitArrival(ctx, third); err != nil {
			return err
		}

		apart := time.Since(c.sendTime)
		problem = fmt.Errorf("the builder took records that arrived within %v", apart.Round(time.Millisecond))
		if apart+clockTolerance > span {
			problem = errLate
		}
	}

	taken, err := c.watch(ctx, what, c.batchTime.Add(span+builderInterval+clockTolerance), isTaken)
	switch {
	case err != nil || !taken:
		return err
	case c.ledger.packed[c.batch[0].Receiver].hasForeign:
		return inconclusiveError("another client has sent records: stop it, and repeat the check")
	}
	return problem
}

func (c *builderChecks) checkPack(ctx context.Context) error {
	isBuilt := func() bool { return slices.ContainsFunc(c.batch, c.ledger.isPacked) }
	if err := c.causeBlock(ctx, c.batchTime, isBuilt); err != nil {
		return err
	}

	first := c.batch[0]
	for _, r := range c.sent[slices.Index(c.sent, first):] {
		switch p := c.ledger.packed[r.Receiver]; {
		case p.copies == 0:
			return fmt.Errorf("the block lacks the record for %s", r.Receiver)
		case p.copies > 1:
			return fmt.Errorf("the record for %s is in the chain %d times", r.Receiver, p.copies)
		case p.block != c.ledger.packed[first.Receiver].block:
			return errors.New("the records of one pool are in different blocks")
		}
	}
	return nil
}

// checkTrigger makes a block due in a way that an almost correct rule misses.
func (c *builderChecks) checkTrigger(ctx context.Context) error {
	if err := c.emptyPool(ctx); err != nil {
		return err
	}

	if c.options.Span > 0 {
		return c.spreadRecords(ctx)
	}
	return c.overfillPool(ctx)
}

// overfillPool detects a builder that requires exactly three records. A correct one may run before the fourth arrives.
func (c *builderChecks) overfillPool(ctx context.Context) error {
	mints := []dialogue.Record{newMint(), newMint(), newMint(), newMint()}
	if err := c.merge(ctx, mints...); err != nil {
		return err
	}
	if err := c.awaitArrival(ctx, mints...); err != nil {
		return err
	}

	return c.await(ctx, "a block", errNoBlock, func() bool { return slices.ContainsFunc(mints, c.ledger.isPacked) })
}

// spreadRecords detects a builder that compares the newest record with the previous one.
func (c *builderChecks) spreadRecords(ctx context.Context) error {
	oldest := newMint()
	if err := c.merge(ctx, oldest); err != nil {
		return err
	}
	if err := c.awaitArrival(ctx, oldest); err != nil {
		return err
	}

	since := time.Now()
	halfway := since.Add((c.options.Span + clockTolerance) / 2)
	isBuilt := func() bool { return c.ledger.isPacked(oldest) }
	if done, err := c.watch(ctx, "letting half the span pass", halfway, isBuilt); err != nil || done {
		return err
	}
	if err := c.merge(ctx, newMint()); err != nil {
		return err
	}

	return c.causeBlock(ctx, since, isBuilt)
}

func (c *builderChecks) checkItems(ctx context.Context) error {
	if err := c.ledger.refresh(ctx); err != nil {
		return err
	}
	if !c.ledger.isPacked(c.operations.mint) {
		return errors.New("a record of an earlier block is no longer in the chain")
	}

	for _, r := range c.sent {
		if p, ok := c.ledger.packed[r.Receiver]; ok {
			if err := r.CheckFields(p.item); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkHash cannot compute a hash, because the lab prescribes neither the function nor its input.
func (c *builderChecks) checkHash(ctx context.Context) error {
	if err := c.ledger.refresh(ctx); err != nil {
		return err
	}
	if !slices.ContainsFunc(c.batch, c.ledger.isPacked) {
		return inconclusiveError("needs a second block")
	}

	// Two different values are not enough: one can be the placeholder of a first item.
	firstBlock := c.ledger.packed[c.operations.mint.Receiver].block
	earlier := map[string]bool{}
	for _, p := range c.ledger.packed {
		if p.block == firstBlock {
			earlier[fmt.Sprint(p.item["prev_hash"])] = true
		}
	}

	for _, p := range c.ledger.packed {
		if !earlier[fmt.Sprint(p.item["prev_hash"])] {
			return nil
		}
	}
	return errors.New("the new blocks repeat the same prev_hash")
}

// checkStart requests the chain from the newest block with a known record, and from the block after it.
func (c *builderChecks) checkStart(ctx context.Context) error {
	if err := c.ledger.refresh(ctx); err != nil {
		return err
	}

	known := c.operations.mint
	for _, r := range c.sent {
		if c.ledger.isPacked(r) {
			known = r
		}
	}
	position := c.ledger.packed[known.Receiver].block
	if position < c.ledger.packed[c.operations.mint.Receiver].block {
		return errors.New("a newer block is listed before an older one")
	}

	hasKnown := func(items []dialogue.Item) bool { return known.Find(items) != nil }
	page, err := c.client.Blocks(ctx, position)
	if err != nil {
		return err
	}
	if slices.IndexFunc(page.Blocks, hasKnown) != 0 {
		return fmt.Errorf("with start %d, the list must begin with the block that pays %s", position, known.Receiver)
	}

	if page, err = c.client.Blocks(ctx, position+1); err != nil {
		return err
	}
	if slices.ContainsFunc(page.Blocks, hasKnown) {
		return fmt.Errorf("with start %d, the list must begin after the block that pays %s", position+1, known.Receiver)
	}
	return nil
}
