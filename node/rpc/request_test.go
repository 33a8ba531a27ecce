package rpc

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/basics/jsonscan"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// parseFrame parses a request and the records of a merge.
func parseFrame(frame []byte) (request, []*types.Record, *message.Error) {
	r, err := parseRequest(frame)
	if err != nil || r.operation.Name != message.OpMerge {
		return r, nil, rejectionOf(err)
	}
	records, err := readRecords(r.args.values["pool"])
	if err == jsonscan.ErrSyntax {
		err = jsonSyntaxError(frame, example)
	}
	return r, records, rejectionOf(err)
}

func rejectionOf(err error) *message.Error {
	if err == nil {
		return nil
	}
	return toAPIError(err)
}

// FuzzRequest compares the parser, which is fast, with encoding/json.
func FuzzRequest(f *testing.F) {
	for _, seed := range []string{
		`{"op":"pool"}`, `{"op":"pool","args":null,"id":[1,"x"]}`, ` { "op" : "blocks" , "args" : { "start" : -1 } } `,
		`{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1}]}}`,
		`{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1,"t":1.5},{"amount":{"a":["}"]}}]}}`,
		`{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1,"prev_hash":tru}]}}`,
		`{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1,"id":"\x"}]}}`,
		`{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1,"id":[}]}]}}`,
		`{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1,"nonce":nul}]}}`,
		`{"op":"subscribe","args":{"topics":["blocks"]}}`, `{"op":"p\u006fol"}`, `{"op":"pool","args":{"limit":[[[[}}}}}`, `{"op":"pool",}`,
		`{"\op":1}`, "{\"op\":\"po\nol\"}", `{"op":"pool","id":tru}`, `[[[[`, `"`, `{`, `{"op`, "\xff", `{"op":"pool"}x`, `{"op":"record","args":{"id":"\ud800"}}`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		r, records, rejection := parseFrame(frame)
		if rejection != nil {
			checkError(t, frame, rejection)
			return
		}
		var known struct {
			Op   message.Op      `json:"op"`
			Args json.RawMessage `json:"args"`
			ID   json.RawMessage `json:"id"`
		}
		if err := json.Unmarshal(frame, &known); err != nil {
			t.Fatalf("%q was accepted, but is not a request: %v", frame, err)
		}
		if known.Op != r.operation.Name || !bytes.Equal(known.ID, r.id) {
			t.Fatalf("%q was parsed as op %q and id %s, want %q and %s", frame, r.operation.Name, r.id, known.Op, known.ID)
		}
		var merge struct {
			Pool []*types.Record `json:"pool"`
		}
		if known.Op == message.OpMerge {
			if err := json.Unmarshal(known.Args, &merge); err != nil {
				t.Fatalf("%q was accepted, but its records are invalid: %v", frame, err)
			}
		}
		if !slices.EqualFunc(merge.Pool, records, func(x, y *types.Record) bool { return x.ID() == y.ID() && x.Amount == y.Amount }) {
			t.Fatalf("%q was parsed as other records", frame)
		}
	})
}

func checkError(t *testing.T, frame []byte, rejection *message.Error) {
	valid := json.Valid(frame) && utf8.Valid(frame)
	if valid && strings.Contains(rejection.Message, "is not") && strings.Contains(rejection.Message, "The frame is not") {
		t.Fatalf("%q is valid JSON, but was rejected: %s", frame, rejection.Message)
	}
	if !valid && rejection.Status != message.StatusBadRequest && rejection.Status != message.StatusNotFound && rejection.Status != message.StatusInternalServerError {
		t.Fatalf("%q was rejected with status %d", frame, rejection.Status)
	}
	if text := encodeError(rejection, nil); !json.Valid(text) || len(text) > 1024 {
		t.Fatalf("the response to %q has %d bytes: %s", frame, len(text), text)
	}
}

func TestTooManyRecords(t *testing.T) {
	one := `{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1}`
	frame := func(n int) []byte {
		return []byte(`{"op":"merge","args":{"pool":[` + strings.Repeat(one+",", n-1) + one + `]}}`)
	}
	if _, records, rejection := parseFrame(frame(message.MaxMergeRecords)); rejection != nil || len(records) != message.MaxMergeRecords {
		t.Errorf("%d records were parsed as %d: %v", message.MaxMergeRecords, len(records), rejection)
	}
	_, _, rejection := parseFrame(frame(message.MaxMergeRecords + 1))
	if rejection == nil || rejection.Status != message.StatusRequestEntityTooLarge || rejection.Message != "A merge takes at most 10000 records: send the rest in another" {
		t.Errorf("one more record: %v", rejection)
	}
}
