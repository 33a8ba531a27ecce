package rpc

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strconv"

	"github.com/posnet/posnet/node/internal/quota"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// response is a response that is ready to be sent.
type response struct {
	status int
	prefix []byte // sent before body; immutable, because responses share it
	body   []byte
	share  *quota.Share  // of the server's memory for large responses; nil for small ones
	weight int64         // in conn.window; 0 for an event
	sent   chan struct{} // closed when the event of a stream is sent; nil for all others
}

// chunks returns the text in parts of at most progressBytes.
func (r response) chunks() [][]byte {
	chunks := slices.Collect(slices.Chunk(r.prefix, progressBytes))

	return slices.AppendSeq(chunks, slices.Chunk(r.body, progressBytes))
}

// encodeResponse returns the JSON of a response.
func encodeResponse(status int, text string, result any, id []byte) ([]byte, error) {
	b := beginResponse(status, text)
	b.WriteString(`,"response":`)

	result, items := detachItems(result)
	if err := encode(b, result); err != nil {
		return nil, err
	}
	if len(items) == 0 {
		return appendID(b.Bytes(), id), nil
	}
	return insertItems(appendID(b.Bytes(), id), items, itemsBytes(items)), nil
}

func encodeError(e *message.Error, id []byte) []byte {
	b := beginResponse(e.Status, e.Message)
	if e.Reason != "" {
		b.WriteString(`,"reason":`)
		_ = encode(b, e.Reason) // JSON can represent every string
	}
	b.WriteString(`,"response":null`)

	return appendID(b.Bytes(), id)
}

func beginResponse(status int, text string) *bytes.Buffer {
	b := bytes.NewBufferString(`{"status":` + strconv.Itoa(status) + `,"error":`)
	_ = encode(b, text) // JSON can represent every string

	return b
}

// appendID appends the id, if any, and the end of the response.
func appendID(b, id []byte) []byte {
	if id != nil {
		b = append(b, `,"id":`...)
		b = append(b, id...)
	}
	return append(b, '}')
}

// encode writes JSON without a final newline, and without escaping <, > and &.
func encode(b *bytes.Buffer, v any) error {
	e := json.NewEncoder(b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return err
	}
	b.Truncate(b.Len() - 1)
	return nil
}

// statuses are those of errors with a kind.
var statuses = map[errdefs.Kind]int{
	errdefs.NotFound: message.StatusNotFound, errdefs.Pruned: message.StatusNotFound, errdefs.PermissionDenied: message.StatusForbidden,
	errdefs.ResourceExhausted: message.StatusTooManyRequests, errdefs.Unavailable: message.StatusServiceUnavailable,
}

func toAPIError(err error) *message.Error {
	status := statuses[errdefs.KindOf(err)]
	switch response := new(message.Error); {
	case errors.As(err, &response):
		return response
	case errdefs.KindOf(err) == errdefs.Pruned:
		return message.Errorf(status, "%v", err).WithReason(message.ReasonPruned)
	case errors.Is(err, errdefs.ErrLineFull):
		return message.Errorf(status, "%v", err).WithReason(message.ReasonLineFull)
	case status != 0:
		return message.Errorf(status, "%v", err)
	case errors.As(err, new(*types.RecordError)):
		return badRequest("%v", err).WithReason(cmp.Or(errdefs.RecordReason(err), message.ReasonBadRequest))
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return message.Errorf(message.StatusServiceUnavailable, "The node is busy or shutting down: try again, or use another node")
	}
	return message.Errorf(message.StatusInternalServerError, "The node failed: %v", err)
}

// eventItemBytes is the buffer size per item of a block event. A signed transfer takes 400 bytes.
const eventItemBytes = 448

func encodeEvent(e message.Event) ([]byte, error) {
	var b bytes.Buffer
	err := encode(&b, e)
	return b.Bytes(), err
}

func encodeBlockEvent(b message.Block) ([]byte, error) {
	estimate := len(b.Items) * eventItemBytes
	items := takeItems(&b, nil)
	frame, err := encodeEvent(message.Event{Topic: message.TopicBlocks, Block: &b})
	if err != nil {
		return nil, err
	}
	return insertItems(frame, items, estimate), nil
}
