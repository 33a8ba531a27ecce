package rpc

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type merge struct {
	records []*types.Record
	details bool         // whether the response lists the records
	result  <-chan error // of Backend.Submit
	err     error        // of Backend.Submit
}

// maxStakeBytes is the maximum size of a merge that is accepted under overload because it changes
// stakes. It suffices for a hundred validators and is parsed within a millisecond.
const maxStakeBytes = 64 << 10

// readMerge reads the arguments of a merge. Under overload it rejects all records but stake changes, which
// overload must not prevent. It does not parse the others, so that a rejection is cheap.
func (s *Server) readMerge(r request) (*merge, error) {
	pool, busy := r.args.values["pool"], s.backend.Busy()
	if busy != nil && (len(pool) > maxStakeBytes || !bytes.Contains(pool, []byte(`"stake"`))) {
		return nil, busy
	}
	records, err := readRecords(pool)
	switch {
	case errors.Is(err, jsonscan.ErrSyntax):
		return nil, jsonSyntaxError(r.frame, r.example)
	case err != nil:
		return nil, err
	case busy != nil && (len(records) == 0 || slices.ContainsFunc(records, func(r *types.Record) bool { return r.Type != types.StakeChange })):
		return nil, busy
	}
	m := &merge{records: records, details: r.args.boolean("details", r.id != nil)}
	return m, r.args.err
}

// submitFunc is like Backend.Submit.
type submitFunc func([]*types.Record) (<-chan error, error)

// submit begins to add the records to the pool.
func (m *merge) submit(submit submitFunc) {
	if len(m.records) > 0 {
		m.result, m.err = submit(m.records)
	}
}

// mergeResponse waits until the records are in the pool, even if the client has disconnected. The
// response omits the records if the node has no room for a large one: clients can get their states with
// op record.
func (c *caller) mergeResponse(m *merge, id []byte) (response, error) {
	if m.err == nil && m.result != nil {
		select {
		case m.err = <-m.result:
		case <-c.server.ctx.Done():
			m.err = c.server.ctx.Err()
		}
	}
	accepted := response{status: message.StatusAccepted, body: appendID([]byte(`{"status":202,"error":"Accepted"`), id)}
	if m.err != nil || !m.details {
		return accepted, m.err
	}
	list, err := c.server.backend.RecordStatuses(m.records)
	if err != nil {
		return accepted, nil
	}
	text, err := encodeResponse(message.StatusAccepted, "Accepted", message.Merge{Records: list}, id)
	if err != nil {
		return accepted, nil
	}
	if len(text) <= maxSmallResponseBytes || len(m.records) <= maxPipelinedRecords {
		return response{status: message.StatusAccepted, body: text}, nil
	}
	q := &query{caller: c}
	defer q.releaseSlot()
	if out, err := q.largeResponse(message.StatusAccepted, text); err == nil {
		return out, nil
	}
	return accepted, nil
}

// readRecords parses the records of a merge. A malformed record has the reason BadRequest, whatever its field:
// another nonce or time would not help.
func readRecords(pool []byte) ([]*types.Record, error) {
	if pool[0] != '[' {
		return nil, badRequest(`Operation "merge": "pool" is %s: it must be an array of records`, quoteJSON(pool))
	}
	var records []*types.Record
	err := jsonscan.Array(pool, func(value []byte) error {
		if len(records) == message.MaxMergeRecords {
			return message.Errorf(message.StatusRequestEntityTooLarge, "A merge takes at most %d records: send the rest in another", message.MaxMergeRecords)
		}
		r, err := readRecord(value, len(records))
		records = append(records, r)
		return err
	})
	return records, err
}

func readRecord(value []byte, index int) (*types.Record, error) {
	if value[0] != '{' {
		return nil, badRequest(`pool[%d] is %s: it must be an object with "sender", "receiver" and "amount"`, index, quoteJSON(value))
	}
	r := &types.Record{}
	err := r.UnmarshalJSON(value)
	if err == nil {
		return r, nil
	}
	if field := new(types.FieldError); errors.As(err, &field) {
		if name, kinds := findUntypedField(value); name != "" {
			return nil, badRequest(`pool[%d].type is missing: a record with %q is no transfer, so set "type" to %s`,
				index, name, kinds)
		}
		return nil, badRequest("%v", &types.RecordError{Index: index, Err: err})
	}
	if _, name, ok := strings.Cut(err.Error(), "unknown field "); ok {
		if field, err := strconv.Unquote(name); err == nil {
			return nil, badRequest(`pool[%d] has a field %s, which no record has: a transfer has "sender", "receiver" and "amount", and a signed one "nonce", "t" and "signature"`+
				`; your own content belongs in "data", as hex`, index, quote(field))
		}
	}
	return nil, badRequest("pool[%d] %v", index, err)
}

// typesByField has, for each record other than a transfer, a field that suggests its type. The first match counts.
var typesByField = []struct{ field, kinds string }{
	{"session", `"entry" or "leave"`},
	{"bpm", `"reading"`},
	{"stake", `"stake"`},
	{"validator", `"delegate", "undelegate" or "unjail"`},
}

// findUntypedField returns an entry of typesByField if a record has that field, but neither a type nor a receiver.
func findUntypedField(record []byte) (field, kinds string) {
	has := map[string]bool{}
	err := jsonscan.Object(record, func(name, value []byte) error {
		if len(has) == maxRecordFields {
			return jsonscan.ErrSyntax
		}
		has[string(name)] = string(value) != "null"
		return nil
	})
	if _, hasType := has["type"]; err != nil || hasType || has["receiver"] {
		return "", ""
	}

	for _, entry := range typesByField {
		if has[entry.field] {
			return entry.field, entry.kinds
		}
	}
	return "", ""
}

// maxRecordFields exceeds the fields of any record. It limits the memory for the diagnosis of an invalid one.
const maxRecordFields = 32
