package requirements

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/posnet/posnet/internal/cli/lab/dialogue"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// operationChecks are those that a server can pass without a builder.
type operationChecks struct {
	*driver

	mint     dialogue.Record       // the first record that was seen in the pool
	evidence []testreport.Exchange // of that observation
}

// checkPool sends two requests, because some servers close the connection after one.
func (c *operationChecks) checkPool(ctx context.Context) error {
	if _, err := c.client.Pool(ctx); err != nil {
		return err
	}

	_, err := c.client.Pool(ctx)
	return err
}

func (c *operationChecks) checkMerge(ctx context.Context) error {
	c.mint = newMint()
	return c.merge(ctx, c.mint)
}

// checkPooled tries again if the mint is already in a block, which it may have completed with earlier records.
func (c *operationChecks) checkPooled(ctx context.Context) error {
	c.client.Close() // another connection must see the same pool

	for attempt := 1; ; attempt++ {
		if err := c.awaitArrival(ctx, c.mint); err != nil {
			return err
		}

		if c.ledger.isPooled(c.mint) {
			c.evidence = slices.Clone(c.client.Transcript)
			return nil
		}
		if attempt == maxAttempts {
			return errors.New("each record goes into a block at once")
		}

		if err := c.checkMerge(ctx); err != nil {
			return err
		}
	}
}

// checkFields uses the observation of checkPooled, since the mint may have left the pool by now.
func (c *operationChecks) checkFields(context.Context) error {
	c.client.Transcript = c.evidence
	return c.mint.CheckFields(c.mint.Find(c.ledger.pool))
}

func (c *operationChecks) checkError(ctx context.Context) error {
	defer c.client.Close() // the server may do the same after an error

	_, err := c.client.Call(ctx, `{"op":"merge"}`, http.StatusInternalServerError)
	return err
}
