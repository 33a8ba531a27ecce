// Package dialogue sends the requests of the lab to a server that may have any defect. Where it can guess what the
// server means, it reports the mistake and continues.
package dialogue

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/cli/lab/phrase"
	"github.com/posnet/posnet/internal/cli/testreport"
)

// The operations.
const (
	opPool   = "pool"
	opBlocks = "blocks"
	opMerge  = "merge"
)

// Client sends one request at a time. The errors of its methods are of the type *Mistake.
type Client struct {
	channel
	onSlip func(*Mistake, []testreport.Exchange)

	workingArgs   map[string]string // by operation, once a request for its whole list has succeeded
	closesEach    bool              // the server accepts one request per connection
	mayDisconnect bool              // the last response was an error, after which a server is free to close
}

// NewClient returns a client that has not connected yet. onSlip receives each mistake that it adapts to.
func NewClient(dial Dialer, timeout time.Duration, onSlip func(*Mistake, []testreport.Exchange)) *Client {
	return &Client{
		channel:     channel{dial: dial, timeout: timeout, knownDefects: map[string]bool{}},
		onSlip:      onSlip,
		workingArgs: map[string]string{},
	}
}

// Connect opens a connection, unless there is one.
func (c *Client) Connect(ctx context.Context) error { return c.connect(ctx) }

// Close ends the connection. The next request opens another one.
func (c *Client) Close() { c.close() }

// Unsolicited returns the first message that was no response to any request; empty: there was none.
func (c *Client) Unsolicited() string { return c.unsolicited }

// Transcript returns the latest exchanges, at most count.
func (c *Client) Transcript(count int) []testreport.Exchange {
	return slices.Clone(c.transcript[max(0, len(c.transcript)-count):])
}

// Pool returns the waiting records.
func (c *Client) Pool(ctx context.Context) ([]Item, error) {
	r := c.readAll(ctx, opPool, "{}", parsePool)
	return r.pool, r.err()
}

// Chain returns the blocks from the first one.
func (c *Client) Chain(ctx context.Context) (Page, error) {
	r := c.readAll(ctx, opBlocks, `{"start":0}`, parseBlocks)
	return r.page, r.err()
}

// Blocks returns the blocks for the arguments, which are in JSON.
func (c *Client) Blocks(ctx context.Context, args string) (Page, error) {
	r := c.read(ctx, newRequest(opBlocks, args, parseBlocks))
	return r.page, r.err()
}

// BlocksFrom returns the blocks from a position.
func (c *Client) BlocksFrom(ctx context.Context, start int) (Page, error) {
	return c.Blocks(ctx, fmt.Sprintf(`{"start":%d}`, start))
}

// Merge sends records in one request.
func (c *Client) Merge(ctx context.Context, records ...Record) error {
	var list []string
	for _, r := range records {
		list = append(list, r.String())
	}

	r := c.call(ctx, newRequest(opMerge, `{"pool":[`+strings.Join(list, ",")+`]}`, parseMerge))
	c.surplus.latestMerge = c.Transcript(1)
	c.surplus.isBatch = len(records) > 1

	return r.err()
}

// MergeWithoutPool sends a merge that must get status 500. Empty args are left out.
func (c *Client) MergeWithoutPool(ctx context.Context, args string) error {
	defer c.close() // the server may do the same after an error

	r := c.roundTrip(ctx, newRequest(opMerge, args, parseMerge))
	switch {
	case r.status == http.StatusInternalServerError:
		c.linger(ctx) // a handler that does not return after the error also sends status 202
		return nil
	case r.status != 0:
		return wrongStatus(r.status, http.StatusInternalServerError)
	case r.failure != nil:
		return r.failure
	}
	return r.slips[0]
}

// Network returns the name of the network if the server is a posnet node. Students' servers do not know the request.
func (c *Client) Network(ctx context.Context) (name string, isNode bool) {
	parseStatus := func(frame []byte) *response { return parse(frame, http.StatusOK) }

	r := c.roundTrip(ctx, newRequest("status", "", parseStatus))
	if r.failure != nil {
		c.close()
	}

	status, _ := r.fields["response"].(map[string]any)
	name, _ = status["network"].(string)
	return Excerpt(name, maxValueBytes), status["networkId"] != nil
}

func newRequest(op, args string, parse func([]byte) *response) request {
	text := fmt.Sprintf(`{"op":%q}`, op)
	if args != "" {
		text = fmt.Sprintf(`{"op":%q,"args":%s}`, op, args)
	}
	return request{op: op, text: text, parse: parse}
}

// readAll sends a request without arguments. If the server fails on that, it sends the default ones from then on.
func (c *Client) readAll(ctx context.Context, op, defaultArgs string, parse func([]byte) *response) *response {
	if args, isKnown := c.workingArgs[op]; isKnown {
		return c.read(ctx, newRequest(op, args, parse))
	}

	r := c.read(ctx, newRequest(op, "", parse))
	if r.failure == nil {
		c.workingArgs[op] = ""
	}
	if !r.hasFailed(ErrorStatus) && !r.hasFailed(Disconnected) {
		return r
	}

	transcript := c.Transcript(maxExchanges)
	second := c.read(ctx, newRequest(op, defaultArgs, parse))
	if second.failure != nil {
		c.transcript = transcript
		return r
	}

	c.workingArgs[op] = defaultArgs
	hint := phrase.Of(`A request need not have "args". Use a default if they are missing.`)
	c.onSlip(&Mistake{Op: op, Cause: requiresArgs, Problem: r.failure.Problem, Hint: hint}, transcript[len(transcript)-1:])

	return second
}

// read sends a request without an effect, so it can try again if an earlier request has ended the connection.
func (c *Client) read(ctx context.Context, req request) *response {
	isReused, isExcused := c.connection != nil, c.mayDisconnect

	r := c.call(ctx, req)
	if !isReused || !r.hasFailed(Disconnected) {
		return r
	}

	transcript := c.Transcript(1)
	second := c.call(ctx, req)
	if second.failure == nil && !isExcused {
		c.closesEach = true
		c.close()
		c.onSlip(r.failure, transcript)
	}
	return second
}

func (c *Client) call(ctx context.Context, req request) *response {
	r := c.roundTrip(ctx, req)
	c.mayDisconnect = r.hasFailed(ErrorStatus)
	if c.closesEach {
		c.close()
	}

	if r.failure != nil {
		r.failure.Op = req.op
		return r
	}

	for _, m := range r.slips {
		m.Op = req.op
		c.onSlip(m, c.Transcript(1))
	}
	return r
}

func (r *response) hasFailed(cause Cause) bool { return r.failure != nil && r.failure.Cause == cause }

// err returns the failure without making a nil pointer an error.
func (r *response) err() error {
	if r.failure == nil {
		return nil
	}
	return r.failure
}
