package rpc

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/internal/basics/printable"
	"github.com/posnet/posnet/node/rpc/message"
)

// request is a parsed request. It refers to the bytes of the frame.
type request struct {
	operation *operation // nil if it is unknown
	args      *arguments
	id        []byte // valid JSON; nil if absent
	frame     []byte // the complete frame
	example   string // what to send instead of invalid JSON
}

// name returns that of the operation, for the log.
func (r request) name() string {
	if r.operation == nil {
		return "unknown"
	}
	return string(r.operation.Name)
}

const example = `send one object such as {"op": "pool"}`

// parseRequest parses a request, except for the records of a merge. If it fails, the request contains
// what the response and the metrics need.
func parseRequest(frame []byte) (request, error) {
	op, args, id, err := splitRequest(frame)
	if errors.Is(err, jsonscan.ErrSyntax) {
		err = jsonSyntaxError(frame, example)
	}
	if err != nil {
		return request{}, err
	}
	r := request{operation: operationsByName[message.Op(op)], id: id, frame: frame, example: example}
	if r.operation == nil {
		unknown := message.Errorf(message.StatusNotFound,
			"There is no operation %s: it must be one of %s", quote(string(op)), operationNames)
		return r, unknown.WithReason(message.ReasonUnknownOperation)
	}
	return r.withArguments(args)
}

// withArguments returns the request with its parsed arguments.
func (r request) withArguments(args []byte) (request, error) {
	var err error
	r.args, err = readArguments(r.operation, args)
	switch {
	case errors.Is(err, jsonscan.ErrSyntax):
		err = jsonSyntaxError(r.frame, r.example)
	case err == nil && len(r.frame) > maxSmallFrameBytes && r.operation.Name != message.OpMerge:
		// A query can take seconds: it must not use the memory of large merges meanwhile.
		err = message.Errorf(message.StatusRequestEntityTooLarge,
			"The frame has %d bytes: at most %d are allowed for %q, only merges may be larger",
			len(r.frame), maxSmallFrameBytes, r.operation.Name)
	}
	return r, err
}

// splitRequest returns the fields of a request: op without quotes, and args and id as valid or empty
// JSON. Absent fields are nil.
func splitRequest(frame []byte) (op, args, id []byte, err error) {
	if !utf8.Valid(frame) {
		return nil, nil, nil, badRequest("The frame is not valid UTF-8: %s", example)
	}
	if b := bytes.TrimLeft(frame, " \t\r\n"); len(b) > 0 && b[0] != '{' && json.Valid(frame) {
		return nil, nil, nil, badRequest("The frame holds %s: %s", cmp.Or(jsonKinds[b[0]], "a number"), example)
	}
	err = jsonscan.Object(frame, func(name, value []byte) error {
		field := &op
		switch string(name) {
		case "op":
		case "args":
			field = &args
		case "id":
			field = &id
		default:
			return badRequest(`The request has an unknown field %s: allowed are "op", "args" and "id"`, quote(string(name)))
		}
		if *field != nil {
			return badRequest("The request has the field %s twice", quote(string(name)))
		}
		*field = value
		return nil
	})
	switch {
	case err != nil:
	case op == nil:
		err = badRequest(`The request has no "op": it must be one of %s`, operationNames)
	case op[0] != '"':
		err = badRequest(`"op" is %s: it must be a string, one of %s`, quoteJSON(op), operationNames)
	case args != nil && args[0] != '{' && string(args) != "null":
		err = badRequest(`"args" is %s: it must be an object`, quoteJSON(args))
	case len(id) > message.MaxIDBytes:
		err = badRequest(`"id" takes %d bytes: at most %d are allowed`, len(id), message.MaxIDBytes)
	case id != nil && !json.Valid(id):
		err = jsonscan.ErrSyntax
	}
	if err != nil {
		return nil, nil, nil, err
	}
	if string(args) == "null" {
		args = nil
	}
	if op, err = jsonscan.Unquote(op); err != nil {
		err = jsonscan.ErrSyntax
	}
	return op, args, id, err
}

func badRequest(format string, args ...any) *message.Error {
	return message.Errorf(message.StatusBadRequest, format, args...)
}

// jsonSyntaxError returns an error with the position of the syntax error in a frame.
func jsonSyntaxError(frame []byte, example string) *message.Error {
	err := json.Unmarshal(frame, new(json.RawMessage))
	var syntax *json.SyntaxError
	if errors.As(err, &syntax) {
		// A typographic quote looks like the right one. The offset is that of the end of the character.
		r, size := utf8.DecodeLastRune(frame[:syntax.Offset])
		if isLookalike := size > 1 && strings.HasPrefix(syntax.Error(), "invalid character"); isLookalike {
			return badRequest("The frame is not JSON, at byte %d: %q (%U) must be an ASCII quote, space, digit or sign; %s",
				int(syntax.Offset)-size+1, r, r, example)
		}
		return badRequest("The frame is not JSON, at byte %d: %v; %s", syntax.Offset, syntax, example)
	}
	return badRequest("The frame is not the JSON of a request: %s", example)
}

// jsonKinds names the types of JSON values by their first byte. All others are numbers.
var jsonKinds = map[byte]string{'[': "an array", '"': "a string", 't': "a Boolean", 'f': "a Boolean", 'n': "null"}

// maxQuotedBytes limits how much of a value an error quotes.
const maxQuotedBytes = 64

// quoteJSON returns the beginning of a JSON value for an error.
func quoteJSON(value []byte) string { return printable.Line(string(value), maxQuotedBytes) }

// quote returns the beginning of a text in quotes for an error.
func quote(text string) string { return printable.Quote(text, maxQuotedBytes) }

// frame is the text of a request and its share of the server's memory for requests.
type frame struct {
	data    []byte
	release func() // returns the share when the request is done; called once for a small frame
}

// progressBytes is the part of a large request or response that must be transferred to count as
// progress.
const progressBytes = 64 << 10

// readLargeFrame reads the rest of a request that exceeds maxSmallFrameBytes. Large requests have a
// quota of their own, so that slow senders do not delay small requests. revoke interrupts the reading
// after Options.FrameTimeout, or in favor of another client. The error is a *message.Error if the server
// rejects the request.
func (c *caller) readLargeFrame(start []byte, rest io.Reader, revoke func()) (frame, error) {
	ctx, cancel := context.WithTimeout(c.ctx, c.server.options.QueueTimeout)
	defer cancel()
	share := c.server.largeFrameQuota.Wait(ctx, c.address, 1, revoke)
	if share == nil {
		return frame{}, message.Errorf(message.StatusServiceUnavailable, "The node is busy with other large frames: try again, or send less at a time")
	}
	defer time.AfterFunc(c.server.options.FrameTimeout, revoke).Stop()
	buffer := bytes.NewBuffer(bytes.Clone(start))
	for {
		_, err := io.CopyN(buffer, rest, progressBytes)
		switch {
		case buffer.Len() > message.MaxFrameBytes:
			err = message.Errorf(message.StatusRequestEntityTooLarge, "The frame is too large: at most %d bytes are allowed; send the records in several", message.MaxFrameBytes)
		case err == nil:
			share.Use()
			continue
		case errors.Is(err, io.EOF):
			share.Pin() // the client no longer determines how long the share is needed
			return frame{buffer.Bytes(), share.Release}, nil
		}
		share.Release()
		return frame{}, err
	}
}

// readFrame reads a frame. The error is a *message.Error if the connection can continue, and a
// *closeError if the server must close it. After any other error the connection is broken. Small frames
// are in the connection's buffer, and valid until the next call.
func (c *conn) readFrame() (f frame, err error) {
	kind, r, err := c.ws.NextReader()
	if err != nil {
		return frame{}, err
	}
	if kind == websocket.TextMessage {
		f, err = c.readText(r)
	} else {
		err = badRequest("The frame is binary: send JSON as a text frame")
	}
	if rejection := new(message.Error); errors.As(err, &rejection) {
		err = discard(r, rejection)
	}
	return f, err
}

func (c *conn) readText(r io.Reader) (frame, error) {
	c.buffer.Reset()
	_, err := io.CopyN(&c.buffer, r, maxSmallFrameBytes+1)
	if errors.Is(err, io.EOF) {
		size := int64(c.buffer.Len())
		err = c.server.frameBytes.Acquire(c.ctx, size)
		return frame{c.buffer.Bytes(), func() { c.server.frameBytes.Release(size) }}, err
	}
	if err == nil {
		err = c.awaitWindow(c.queryWeight) // so that the request does not wait for it while it uses memory
	}
	if err != nil {
		return frame{}, err
	}
	return c.readLargeFrame(c.buffer.Bytes(), r, func() {
		c.evict("a large frame arrived too slowly: send it again, or in smaller parts")
	})
}

// discard reads the rest of a rejected frame and returns the reason. The connection must be closed if
// the frame exceeds maxDiscardBytes.
func discard(r io.Reader, reason *message.Error) error {
	_, err := io.CopyN(io.Discard, r, maxDiscardBytes)
	switch {
	case errors.Is(err, io.EOF):
		return reason
	case err != nil:
		return err
	}
	return &closeError{websocket.CloseMessageTooBig, reason.Message}
}
