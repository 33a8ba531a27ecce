package rpc_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/fuzzcheck"
	"github.com/posnet/posnet/node/rpc"
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// sampleRequests contains every operation with all its arguments, and some invalid requests.
var sampleRequests = []string{
	`{"op":"pool","args":{"limit":3,"ids":true},"id":1}`, `{"op":"blocks","args":{"start":-1,"limit":2,"ids":true,"certified":true},"id":"a"}`,
	`{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":1}]},"id":[{}]}`,
	`{"op":"merge","args":{"pool":[{"type":"reading","author":"bc70b89d-4521-454c-bebc-6c2456074bf2","bpm":60,"t":1.5}]}}`,
	`{"op":"peers"}`, `{"op":"status","args":{}}`, `{"op":"validators","args":{"height":2}}`, `{"op":"fairness","id":null}`, `{"op":"evidence"}`, `{"op":"genesis"}`,
	`{"op":"balance","args":{"account":"bc70b89d-4521-454c-bebc-6c2456074bf2"}}`, `{"op":"block","args":{"height":-1,"certified":true}}`,
	`{"op":"record","args":{"id":"00000000000000000000000000000000000000000000000000000000000000ff"}}`, `{"op":"winners","args":{"height":1,"limit":5}}`,
	`{"op":"draw","args":{"height":1,"limit":1}}`, `{"op":"proof","args":{"id":"00000000000000000000000000000000000000000000000000000000000000ff"}}`,
	`{"op":"challenge"}`, `{"op":"faults","args":{"network":"","challenge":"","signature":"","test":"","disconnect":[""],"delay":{"":1},"duration":1,"equivocate":true,"withhold":false,"censor":true,"cut":[""]}}`,
	`{"op":"mine","args":{"network":"","challenge":"","signature":"","height":1,"duration":1,"absent":[""]}}`,
	`{"op":"handovers","args":{"from":1,"limit":1}}`, `{"op":"subscribe","args":{"topics":["blocks","winners","pool"]}}`, `{"op":"unsubscribe","args":{"topics":["blocks"]}}`,
	`{"op":"subscribe","args":{"topics":["blocks","blocks",7]}}`, `{"op":"block","args":{"height":9223372036854775808}}`, `{"op":"blocks","args":{"limit":1e3}}`, `{"op":"merge"}`,
	`{"op":"merge","args":{"pool":[{"sender":{"a":[` + "\n\t" + `1]},"receiver":1}]}}`, `{"op":"status","args":null,"id":{"b":1e400}}`, `"op"`, `{`, ``, "\xff\xfe", `{"op":"\u0000"}`,
}

// FuzzFrame sends arbitrary frames to a server. Each must get one valid response with its own id,
// and the connection must remain usable.
func FuzzFrame(f *testing.F) {
	node := newFakeBackend()
	const maxBlocks = 100
	node.onMerge = func([]*types.Record) error {
		if node.Head() >= maxBlocks {
			return errdefs.ResourceExhausted.Errorf("no more than %d blocks", maxBlocks)
		}
		return nil
	}
	address, stop := start(f, node, rpc.Options{QueriesPerSecond: 1 << 30})
	f.Cleanup(stop)
	for _, frame := range sampleRequests {
		f.Add([]byte(frame))
	}
	ws, _, err := websocket.DefaultDialer.Dial("ws://"+address+"/ws", nil)
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { ws.Close() })
	f.Fuzz(func(t *testing.T, frame []byte) {
		var text []byte
		var err error
		// The largest response, with all blocks, has a few hundred kilobytes.
		fuzzcheck.CheckAllocation(t, uint64(2<<20+64*len(frame)), func() { text, err = exchange(ws, frame) })
		if err != nil {
			t.Fatalf("%q ends the connection: %v", frame, err)
		}
		checkResponse(t, frame, text)
	})
}

// trailingRequest is sent after the fuzzed frame.
const trailingRequest = `{"op":"unsubscribe","args":{"topics":["blocks","winners","pool"]},"id":"trailing"}`

// exchange sends a frame and trailingRequest, and returns the response to the frame.
func exchange(ws *websocket.Conn, frame []byte) (text []byte, err error) {
	err = errors.Join(ws.WriteMessage(websocket.TextMessage, frame), ws.WriteMessage(websocket.TextMessage, []byte(trailingRequest)), ws.SetReadDeadline(time.Now().Add(testTimeout)))
	for done := false; err == nil && !done; {
		var one []byte
		if _, one, err = ws.ReadMessage(); err != nil {
			break
		}
		var a message.Response
		if err = json.Unmarshal(one, &a); err != nil || a.Topic != "" {
			continue // event of a topic to which an earlier frame subscribed
		}
		if done = string(a.ID) == `"trailing"` && text != nil; !done {
			if text != nil {
				return text, errors.New("there are two responses, the second is " + string(one))
			}
			text = one
		}
	}
	return text, err
}

func checkResponse(t *testing.T, frame, text []byte) {
	var a message.Response
	strict := json.NewDecoder(bytes.NewReader(text))
	strict.DisallowUnknownFields()
	if err := strict.Decode(&a); err != nil || !utf8.Valid(text) {
		t.Fatalf("the response to %q is %q: %v", frame, text, err)
	}
	statuses := []int{
		message.StatusOK, message.StatusAccepted, message.StatusBadRequest, message.StatusForbidden, message.StatusNotFound, message.StatusRequestEntityTooLarge,
		message.StatusTooManyRequests, message.StatusInternalServerError, message.StatusServiceUnavailable,
	}
	hasResponse := len(a.Response) > 0 && string(a.Response) != "null"
	if !slices.Contains(statuses, a.Status) || hasResponse != (a.Status == message.StatusOK) && a.Status != message.StatusAccepted {
		t.Errorf("the response to %q is %s", frame, text)
	}
	fuzzcheck.CheckError(t, errors.New(a.Error))
	var sent struct {
		ID json.RawMessage `json:"id"`
	}
	if json.Unmarshal(frame, &sent) == nil && a.Status < message.StatusBadRequest && !bytes.Equal(sent.ID, a.ID) {
		t.Errorf("the response to %q has another id: %s", frame, text)
	}
}
