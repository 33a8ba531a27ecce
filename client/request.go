package client

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Do sends a request and waits for the response, which is decoded into into unless that is nil.
// args may be nil. The error is an *Error if the node returned one. If ctx ends first, the node may
// still execute the request.
func (c *Client) Do(ctx context.Context, op message.Op, args, into any) error {
	type result struct {
		response *message.Response
		err      error
	}
	got := make(chan result, 1)
	err := c.start(ctx, op, args, func(a *message.Response, err error) { got <- result{a, err} })
	if err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case r := <-got:
		if r.err != nil || into == nil {
			return r.err
		}
		if err := decodeResult(r.response, into); err != nil {
			return invalidResponse(op, err)
		}
		return nil
	}
}

// start sends a request. If it returns nil, onResponse is called once, from another goroutine, and
// must not block.
func (c *Client) start(ctx context.Context, op message.Op, args any, onResponse responseFunc) error {
	if err := c.reserve(ctx); err != nil {
		return err
	}
	id := c.lastID.Add(1)
	frame, err := encode(message.Request{Op: op, Args: args, ID: strconv.AppendUint(nil, id, 10)})
	if err == nil {
		select {
		case c.requests <- request{id, frame, onResponse}:
			return nil
		case <-c.done:
			err = c.Err()
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	<-c.inFlight
	return err
}

// reserve blocks while Options.MaxInFlightRequests are in flight.
func (c *Client) reserve(ctx context.Context) error {
	select {
	case c.inFlight <- struct{}{}:
		return nil
	case <-c.done:
		return c.Err()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// encode returns a request's frame and checks its size.
func encode(r message.Request) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(r); err != nil {
		return nil, fmt.Errorf("%q: encode request: %w", r.Op, err)
	}
	if b.Len() > message.MaxFrameBytes {
		return nil, message.Errorf(message.StatusRequestEntityTooLarge,
			"%q: request has %d bytes: at most %d are allowed; split it", r.Op, b.Len(), message.MaxFrameBytes)
	}
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), nil
}

type mergeArgs struct {
	Pool    any  `json:"pool"`
	Details bool `json:"details"`
}

// Merge adds records to the node's pool, all or none.
func (c *Client) Merge(ctx context.Context, records ...*types.Record) error {
	return c.Do(ctx, message.OpMerge, mergeArgs{Pool: records}, nil)
}

// MergeStatus is like Merge, and returns each record's id and preliminary status, such as
// insufficient balance or a missing lower nonce. The list is empty if the node is overloaded.
func (c *Client) MergeStatus(ctx context.Context, records ...*types.Record) ([]message.RecordStatus, error) {
	var out message.Merge
	err := c.Do(ctx, message.OpMerge, mergeArgs{records, true}, &out)
	return out.Records, err
}

// SendMerge sends records, which are encoded with MarshalJSON, without waiting for the response. It is
// meant for load generators. It blocks while Options.MaxInFlightRequests are in flight. If it returns
// nil, done is called once with the result, and must not block.
func (c *Client) SendMerge(ctx context.Context, records []json.RawMessage, done func(error)) error {
	return c.start(ctx, message.OpMerge, mergeArgs{Pool: records}, func(_ *message.Response, err error) { done(err) })
}
