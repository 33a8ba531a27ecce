package requirements

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
)

const (
	// blockSize is the number of records that make a block, except in the homework.
	blockSize = 3
	// maxThreshold is the size of the pool up to which the check looks for a block of a builder with a wrong rule.
	maxThreshold = 6
	// restTime is how long a full pool must stay the same to show that the builder has not begun yet.
	restTime = time.Second
)

// countRule plays the sequence to a builder that counts the records in its pool. It fills the pool to exactly the
// threshold, and overfills it only at the end, because a builder that then stalls would hide all else.
type countRule struct {
	*driver
	threshold int // blockSize, unless the builder turns out to need more
}

func newCountRule(d *driver) *countRule { return &countRule{driver: d, threshold: blockSize} }

func (c *countRule) play(ctx context.Context) error {
	return runAll(ctx, c.checkThreshold, c.fund, c.playPayments, c.overfill, c.sendDuringBuild)
}

// checkThreshold builds the first block record by record.
func (c *countRule) checkThreshold(ctx context.Context) error {
	c.subject = build
	if c.ledger.foreignPooled > 0 {
		if err := c.settle(ctx); err != nil {
			return err
		}
	}

	mints := []*record{c.sequence.fundPart(), c.sequence.fundShort()}
	pair := c.ledger.waiting()
	for ; len(pair) < blockSize-1; mints = mints[1:] {
		if err := c.send(ctx, mints[0]); err != nil {
			return err
		}
		pair = append(pair, mints[0])
	}
	if err := c.expectArrival(ctx, pooled, pair...); err != nil {
		return err
	}
	if err := c.expectNoBlock(ctx, pair); err != nil {
		return err
	}

	isComplete := every(pair, (*record).hasArrived)
	err := c.addAndSettle(ctx, mints...)
	if isComplete && every(pair, (*record).isTaken) {
		c.confirm(build)
	}
	return err
}

func (c *countRule) expectNoBlock(ctx context.Context, pair []*record) error {
	length := len(c.ledger.chain)
	isTaken := func() bool { return slices.ContainsFunc(pair, (*record).isTaken) }

	taken, err := c.watch(ctx, "making sure that no block comes", time.Now().Add(builderInterval+clockTolerance), isTaken)
	switch {
	case err != nil:
		return err
	case taken:
		c.failEarly(phrase.Of("the builder took a pool of fewer than three records"), pair...)
	case len(c.ledger.chain) > length && !c.isNode:
		c.failEarly(phrase.Of("the chain has grown, although no block was due"), pair...)
	default:
		c.confirm(wait)
	}
	return nil
}

func (c *countRule) fund(ctx context.Context) error {
	if err := c.sendTogether(ctx, c.sequence.fundTogether()); err != nil {
		return err
	}

	c.subject = build
	if err := c.addAndSettle(ctx, c.sequence.fundTwice()); err != nil {
		return err
	}

	// The rule must also hold after the first block.
	isEmpty := len(c.ledger.waiting()) == 0 && !c.ledger.hasLeftovers()
	twins, err := c.sendTwins(ctx)
	if err != nil {
		return err
	}

	c.subject = build
	if isEmpty && !c.findings.hasFailed(wait) {
		if err := c.expectNoBlock(ctx, twins); err != nil {
			return err
		}
	}
	return c.settle(ctx)
}

func (c *countRule) playPayments(ctx context.Context) error {
	for _, next := range []func() stage{c.paymentStage, c.overdraftStage, c.transferStage, c.auditStage, c.extraStage} {
		s := next()

		c.subject = s.subject
		if err := c.addAndSettle(ctx, s.records...); err != nil {
			return err
		}
		c.conclude(s)
	}
	return nil
}

// overfill detects a builder that requires exactly three records, or takes only three. A correct one may build as soon
// as the third record of a merge is in the pool.
func (c *countRule) overfill(ctx context.Context) error {
	if c.findings.hasFailed(batch) {
		return nil
	}

	c.subject = trigger
	for _, size := range []int{c.threshold + 1, 2*c.threshold + 1} {
		if err := c.mergeMany(ctx, size); err != nil {
			return err
		}
		c.confirm(trigger)
	}
	return c.settle(ctx)
}

func (c *countRule) mergeMany(ctx context.Context, size int) error {
	records := c.equalFillers()
	for len(records) < size {
		records = append(records, c.sequence.filler())
	}
	if err := c.send(ctx, records...); err != nil {
		return err
	}

	// The pool of a node is not that of the validator that builds the block.
	hasBegun := func() bool { return !every(records, func(r *record) bool { return r.isPooled && !r.isPacked() }) }
	if begun, err := c.await(ctx, "a block", restTime, hasBegun); err != nil {
		return err
	} else if !begun && !c.isNode {
		bind(records...)
	}

	isBuilt := func() bool { return slices.ContainsFunc(records, (*record).isPacked) }
	isDone := func() bool { return isBuilt() && c.hasRoom() }
	if done, err := c.await(ctx, "a block", c.effectTimeout(), isDone); err != nil || done {
		return err
	}

	if isBuilt() {
		c.fail(difference{requirement: emptied, problem: phrase.Of("the builder leaves records in the pool"), records: records})
		return errStalled
	}
	return c.failToBuild(ctx, trigger)
}

// sendDuringBuild detects a builder that copies the pool, works, and then clears it with all that has arrived since.
// It sends only while the full pool is visible, so a builder that takes its records first gets no backlog.
func (c *countRule) sendDuringBuild(ctx context.Context) error {
	hasOtherMistake := c.findings.hasFailed(trigger) || c.findings.failedBasis(trigger) != ""
	if hasOtherMistake || c.isNode {
		return nil
	}

	c.subject = pack
	begin := len(c.ledger.records)
	for range c.threshold {
		if err := c.add(ctx, c.sequence.filler()); err != nil {
			return err
		}
	}

	// The last record follows the build, and so starts a builder that looks at its pool only in a merge.
	first := c.ledger.records[begin]
	deadline := time.Now().Add(c.effectTimeout())
	for isBuilding := first.isPooled; isBuilding && time.Now().Before(deadline); {
		isBuilding = first.isPooled
		if err := c.send(ctx, c.sequence.filler()); err != nil {
			return err
		}
		if !pause.For(ctx, pollInterval) {
			return ctx.Err()
		}
	}

	sent := c.ledger.records[begin:]
	if _, err := c.await(ctx, "the records", c.effectTimeout(), func() bool { return !slices.ContainsFunc(sent, isLost) }); err != nil {
		return err
	}

	if lost := filter(sent[c.threshold:], isLost); len(lost) > 0 {
		c.fail(difference{
			requirement: pack, records: lost[:1],
			problem: phrase.Of("a record that arrived during a build is neither in the pool nor in a block"),
			hint:    phrase.Of("Empty the pool when the builder takes the records, not after it has built the block."),
		})
		return nil
	}
	return c.settle(ctx)
}

func (c *countRule) hasRoom() bool {
	return len(c.ledger.waiting())+c.ledger.foreignPooled < c.threshold
}

func (c *countRule) addAndSettle(ctx context.Context, records ...*record) error {
	for _, r := range records {
		if err := c.add(ctx, r); err != nil {
			return err
		}
	}
	return c.settle(ctx)
}

// add sends a record as soon as the pool has room for it.
func (c *countRule) add(ctx context.Context, r *record) error {
	if err := c.awaitRoom(ctx); err != nil {
		return err
	}
	if waiting := c.ledger.waiting(); c.isOneShort(waiting) {
		bind(append(waiting, r)...)
	}

	if err := c.send(ctx, r); err != nil || !r.isMint() {
		return err
	}

	_, err := c.await(ctx, "the records", builderInterval, func() bool { return r.hasArrived() || c.ledger.isDecided(r) })
	return err
}

// isOneShort reports whether the next record completes the pool: no record is on its way there, and the builder is not
// at work on those that wait.
func (c *countRule) isOneShort(waiting []*record) bool {
	isRuleKnown := !c.findings.hasFailed(wait) && !c.ledger.hasLeftovers() && c.ledger.foreignPooled == 0
	if !isRuleKnown || len(waiting) != c.threshold-1 {
		return false
	}

	areNewest := waiting[0].index == len(c.ledger.records)-len(waiting)
	return areNewest && every(waiting, func(r *record) bool { return r.companions == nil })
}

func (c *countRule) awaitRoom(ctx context.Context) error {
	if done, err := c.await(ctx, "a block", c.effectTimeout(), c.hasRoom); err != nil || done {
		return err
	}

	isFirstBlock := !slices.ContainsFunc(c.ledger.records, (*record).isTaken)
	err := c.failToBuild(ctx, c.subject)
	if errors.Is(err, errStalled) && isFirstBlock {
		return c.findThreshold(ctx)
	}
	return err
}

// findThreshold adapts the check to a builder that needs more than three records.
func (c *countRule) findThreshold(ctx context.Context) error {
	waiting := c.ledger.waiting()
	isTaken := func() bool { return slices.ContainsFunc(waiting, (*record).isTaken) }

	for c.threshold < maxThreshold {
		c.threshold++

		if err := c.send(ctx, c.sequence.filler()); err != nil {
			return err
		}
		if done, err := c.await(ctx, "a block", builderInterval+clockTolerance, isTaken); err != nil || done {
			return err
		}
	}
	return errStalled
}

// settle adds mints until the builder has decided all records, and reviews them. It adds one at a time, because a
// server can drop an overdraft before it counts the records.
func (c *countRule) settle(ctx context.Context) error {
	for range 2 * c.threshold {
		if err := c.awaitRoom(ctx); err != nil {
			return err
		}
		if c.ledger.isSettled() {
			break
		}
		if err := c.add(ctx, c.sequence.filler()); err != nil {
			return err
		}
	}

	if _, err := c.await(ctx, "a block", c.effectTimeout(), c.isFinished); err != nil {
		return err
	}

	hadItsChance := func(r *record) bool { return !r.isPooled || c.ledger.isDecided(r) }
	return c.review(ctx, filter(c.ledger.records, hadItsChance))
}

// isFinished reports whether no record is on its way. Some mints can still wait if a server accepts them late.
func (c *countRule) isFinished() bool {
	return c.hasRoom() && every(c.ledger.records, func(r *record) bool { return c.ledger.isDecided(r) || r.isPooled })
}
