package manual_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/manualtest"
	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/config"
	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/types"
)

// TestExchanges sends the requests (→) of api.md to a network. The responses (←) must have the same fields,
// types and messages as in the document. Numbers, hashes, keys and times may differ.
func TestExchanges(t *testing.T) {
	x := &exchanger{t: t, conn: dial(t, startNetwork(t)), current: map[string]string{}}
	updated := manualtest.Read(t, docsDir+"api.md").Rewrite("exchange", func(b manualtest.Block) string { return x.run(b.Code) })
	if x.count < 25 {
		t.Errorf("api.md has %d exchanges, want at least 25", x.count)
	}
	if *update {
		if err := os.WriteFile(docsDir+"api.md", []byte(updated), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// startNetwork starts a validator with the default rule and returns the address of its API. Like the sample
// quickstart, the network has no open accounts.
func startNetwork(t *testing.T) string {
	keys := config.Keys{Sign: types.GenerateKey(), VRF: types.GenerateKey()}
	g := &genesis.Genesis{
		ProtocolVersion: 1,

		Name: "quickstart", Time: types.TimeOf(time.Now()).RoundUp(), Authority: types.GenerateKey().Public(),
		Params:     genesis.Params{BlockReward: 1, Faucet: true, FaucetMax: 1_000_000, MaxUnsignedPerSecond: 100},
		Validators: []genesis.Validator{{Name: "alice", Key: keys.Sign.Public(), VRFKey: keys.VRF.Public(), Stake: 100}},
	}
	n, err := node.Start(t.Context(), node.Options{Genesis: g, Keys: keys, Version: "0.11.0", Config: &config.Config{
		Name: "alice", Listen: config.Listen{API: "127.0.0.1:0", P2P: "127.0.0.1:0"},
		Builder:   config.Builder{When: "pool.size >= 3", Interval: config.Duration(time.Second), MaxRecords: 20_000, MaxBytes: 4 << 20},
		Consensus: config.Consensus{ProposeTimeout: config.Duration(3 * time.Second)},
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { n.Close() })
	return n.Addresses().API
}

func dial(t *testing.T, address string) *websocket.Conn {
	conn, _, err := websocket.DefaultDialer.Dial("ws://"+address+"/ws", nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return conn
}

// exchanger sends the requests of the document.
type exchanger struct {
	t       *testing.T
	conn    *websocket.Conn
	current map[string]string // values of this run by those of the document
	count   int
}

// run sends the requests of a block and returns the block with the current responses.
func (x *exchanger) run(block string) string {
	var out strings.Builder
	for _, part := range strings.Split(block, "→ ")[1:] {
		request, shown, _ := strings.Cut(part, "← ")
		request = strings.TrimSpace(request)
		response := x.send(request)
		if shown != "" {
			x.compare(request, []byte(shown), response)
		} else if !*update {
			x.t.Errorf("api.md has no response to %s: run go test ./test/manual -update", request)
		}
		fmt.Fprintf(&out, "→ %s\n← %s\n", x.translate(request), pretty(response))
	}
	return out.String()
}

// translate replaces the values of the document in a request by those of this run. firstID stands
// for the first record id in a response.
func (x *exchanger) translate(request string) string {
	for old, current := range x.current {
		request = strings.ReplaceAll(request, old, current)
	}
	return request
}

const firstID = "0000000000000000000000000000000000000000000000000000000000000001"

var recordID = regexp.MustCompile(`"id":"([0-9a-f]{64})"`)

// send sends a request and returns its response. If the request completes a block, send waits for
// it, so that the next request sees it.
func (x *exchanger) send(request string) []byte {
	x.t.Helper()
	x.count++
	if err := x.conn.WriteMessage(websocket.TextMessage, []byte(x.translate(request))); err != nil {
		x.t.Fatal(err)
	}
	_ = x.conn.SetReadDeadline(time.Now().Add(await.Timeout))
	_, response, err := x.conn.ReadMessage()
	if err != nil {
		x.t.Fatalf("%s: %v", request, err)
	}
	if m := recordID.FindSubmatch(response); m != nil && x.current[firstID] == "" {
		x.current[firstID] = string(m[1])
	}
	if strings.Contains(request, `"amount":500`) {
		x.awaitBlock()
	}
	return response
}

func (x *exchanger) awaitBlock() {
	for deadline := time.Now().Add(await.Timeout); time.Now().Before(deadline); {
		if err := x.conn.WriteMessage(websocket.TextMessage, []byte(`{"op":"fairness"}`)); err != nil {
			x.t.Fatal(err)
		}
		_, response, err := x.conn.ReadMessage()
		if err != nil {
			x.t.Fatal(err)
		}
		if bytes.Contains(response, []byte(`"draws":1,`)) {
			return
		}
	}
	x.t.Fatal("no block after three records")
}

// compare checks that a response has the structure that the document shows.
func (x *exchanger) compare(request string, shown, response []byte) {
	var want, got any
	if err := json.Unmarshal(shown, &want); err != nil {
		x.t.Errorf("%s: the response in api.md is not valid JSON: %v", request, err)
		return
	}
	if err := json.Unmarshal(response, &got); err != nil {
		x.t.Fatal(err)
	}
	x.compareValues(request, "", want, got)
}

// variable matches strings that differ between networks.
var variable = regexp.MustCompile(`^([0-9a-f]{64,}|\d{4}-\d\d-\d\dT.*Z|127\.0\.0\.1:\d+|\d+\.\d{9}|\d{10}(\.\d+)?)$`)

func (x *exchanger) compareValues(request, path string, want, got any) {
	mismatch := func() {
		x.t.Errorf("%s: %s is %v in api.md, but %v in the response: if this is intended, run go test ./test/manual -update",
			request, path, want, got)
	}
	switch want := want.(type) {
	case map[string]any:
		got, ok := got.(map[string]any)
		if !ok || len(want) != len(got) {
			mismatch()
			return
		}
		for name, v := range want {
			other, exists := got[name]
			if !exists {
				mismatch()
				return
			}
			x.compareValues(request, path+"."+name, v, other)
		}
	case []any:
		got, ok := got.([]any)
		if !ok || len(want) != len(got) {
			mismatch()
			return
		}
		for i := range want {
			x.compareValues(request, fmt.Sprintf("%s[%d]", path, i), want[i], got[i])
		}
	case string:
		got, ok := got.(string)
		switch {
		case ok && variable.MatchString(want) && variable.MatchString(got):
			x.current[want] = got
		case !ok || x.hideHashes(want) != x.hideHashes(got):
			mismatch()
		}
	case float64:
		if _, ok := got.(float64); !ok {
			mismatch()
		}
	default:
		if want != got {
			mismatch()
		}
	}
}

var anyHex = regexp.MustCompile(`[0-9a-f]{8,}`)

// hideHashes replaces the hashes in a message.
func (x *exchanger) hideHashes(s string) string { return anyHex.ReplaceAllString(s, "…") }

// pretty formats a response on one line if it is short, and otherwise with indentation.
func pretty(response []byte) string {
	const short = 120
	if len(response) <= short {
		return string(response)
	}
	var out bytes.Buffer
	if err := json.Indent(&out, response, "", "  "); err != nil {
		return string(response)
	}
	return out.String()
}
