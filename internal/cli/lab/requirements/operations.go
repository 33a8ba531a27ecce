package requirements

import (
	"context"
	"errors"
	"time"

	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// maxAttempts limits the repetitions of a step that earlier records in the pool can spoil.
const maxAttempts = 3

// operations are the checks that a server can pass without a builder.
type operations struct {
	*driver
	first *record
}

// connect waits for a server that is still starting.
func (o *operations) connect(ctx context.Context) error {
	deadline := time.Now().Add(o.options.StartTimeout)

	for {
		err := o.client.Connect(ctx)
		m, _ := errors.AsType[*dialogue.Mistake](err)

		switch {
		case err == nil:
			o.confirm(connect)
			return nil
		case m.Cause != dialogue.NotListening:
			return err
		case o.options.Failure != nil && !o.options.Failure().IsEmpty():
			hint := phrase.Of("Look for the cause in the server's output.")
			return &dialogue.Mistake{Cause: m.Cause, Problem: o.options.Failure(), Hint: hint}
		case time.Now().After(deadline):
			m.Problem = phrase.Of("no server is at the URL after %v: start it, and compare its port (%s)", o.options.StartTimeout, m.Problem)
			if o.options.Failure == nil {
				return inconclusiveError{m.Problem}
			}
			return m
		}

		o.options.OnWait("waiting for the server to start", time.Until(deadline))
		if !pause.For(ctx, pollInterval/2) {
			return ctx.Err()
		}
	}
}

// checkPool sends two requests, because some servers close the connection after one.
func (o *operations) checkPool(ctx context.Context) error {
	for range 2 {
		if _, err := o.client.Pool(ctx); err != nil {
			return err
		}
	}

	o.findings.confirm(pool, o.client.Transcript(1))
	return nil
}

// checkBlocks reads the whole chain. If the server pages it, later reads begin at its present end.
func (o *operations) checkBlocks(ctx context.Context) error {
	for {
		page, err := o.readPage(ctx, o.firstBlock)
		if err != nil {
			return err
		}

		if len(page.Blocks) == 0 || page.Next != o.firstBlock+len(page.Blocks) {
			o.findings.confirm(blocks, o.client.Transcript(1))
			if page.IsPaged {
				o.detectNode(ctx)
			}
			return nil
		}
		o.firstBlock = page.Next
	}
}

func (o *operations) detectNode(ctx context.Context) {
	var network string
	if network, o.isNode = o.client.Network(ctx); o.isNode {
		o.findings.notes = append(o.findings.notes, phrase.Of(
			"this server is a node of the posnet network %s: to check your own, stop the network with posnet down", network))
	}
}

func (o *operations) checkMerge(ctx context.Context) error {
	o.first = o.sequence.fundWhole()
	if err := o.merge(ctx, o.first); err != nil {
		return err
	}

	o.findings.confirm(merge, o.client.Transcript(1))
	return nil
}

// checkPooled tries again if the mint is already in a block, which it may have completed with earlier records.
func (o *operations) checkPooled(ctx context.Context) error {
	r := o.first
	if err := o.observe(ctx); err != nil {
		return err
	}

	for attempt := 1; ; attempt++ {
		if err := o.expectArrival(ctx, pooled, r); err != nil {
			return err
		}

		switch {
		case r.inPool != nil:
			o.confirm(pooled, fields)
			return o.checkShared(ctx, r)
		case !r.isPacked():
			return errStalled
		case attempt == maxAttempts:
			o.fail(difference{requirement: pooled, problem: phrase.Of("each record goes into a block at once"), records: []*record{r}})
			return nil
		}

		r = o.sequence.filler()
		if err := o.send(ctx, r); err != nil {
			return err
		}
	}
}

// checkShared looks for a record on another connection. If that has its own ledger, the check continues with it.
func (o *operations) checkShared(ctx context.Context, r *record) error {
	isAlone := o.ledger.foreignPooled == 0

	o.client.Close()
	if err := o.observe(ctx); err != nil || !isAlone {
		return err
	}

	// The first message of a connection can be a greeting that looks like an empty pool.
	if found, err := o.await(ctx, "the records", builderInterval, r.hasArrived); err != nil || found {
		return err
	}

	o.findings.fail(pooled, finding{
		problem:   phrase.Of("a second connection does not see the record"),
		hint:      phrase.Of("Use one pool and one chain for all connections."),
		exchanges: append([]testreport.Exchange{r.exchange}, o.client.Transcript(2)...),
	})

	r.isReviewed = true
	return o.send(ctx, r.replacement())
}

// checkOptionalStart sends args without start.
func (o *operations) checkOptionalStart(ctx context.Context) error {
	if o.firstBlock > 0 {
		return nil
	}

	page, err := o.client.Blocks(ctx, "{}")
	if err == nil && !page.IsPaged && len(page.Blocks) < len(o.ledger.chain) {
		problem := phrase.Of("without start, the list has %d of %d blocks", len(page.Blocks), len(o.ledger.chain))
		o.findings.fail(start, finding{problem: problem, exchanges: o.client.Transcript(1)})
	}
	return err
}

func (o *operations) checkError(ctx context.Context) error {
	for _, args := range []string{"", "{}"} {
		if err := o.client.MergeWithoutPool(ctx, args); err != nil {
			return err
		}
	}

	o.findings.confirm(missing, o.client.Transcript(2))
	return nil
}
