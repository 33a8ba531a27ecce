package network_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// Requests and responses, byte for byte.
const (
	poolRequest         = `{"op":"pool"}`
	emptyPoolResponse   = `{"status":200,"error":"OK","response":{"pool":[]}}`
	blocksRequest       = `{"op":"blocks"}`
	emptyBlocksResponse = `{"status":200,"error":"OK","response":{"blocks":[],"next":0}}`
	mintRequest         = `{"op":"merge","args":{"pool":[{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":10000}]}}`
	acceptedResponse    = `{"status":202,"error":"Accepted"}`
	mintedRecordFormat  = `{"sender":"00000000-0000-0000-0000-000000000000","receiver":"bc70b89d-4521-454c-bebc-6c2456074bf2","amount":10000,"t":%s,"prev_hash":%s}`
)

// timestampPattern matches t, which is in seconds with a fraction.
const timestampPattern = `[0-9]{10}(\.[0-9]{1,9})?`

// poolResponsePattern matches the response of op pool with n mints.
func poolResponsePattern(n int) *regexp.Regexp {
	mints := make([]string, n)
	for i := range mints {
		mints[i] = fmt.Sprintf(regexp.QuoteMeta(mintedRecordFormat), "", "null")
		mints[i] = strings.Replace(mints[i], `"t":`, `"t":`+timestampPattern, 1)
	}
	return regexp.MustCompile(`^\{"status":200,"error":"OK","response":\{"pool":\[` + strings.Join(mints, ",") + `\]\}\}$`)
}

func TestJSONClient(t *testing.T) {
	t.Parallel()

	n := inprocess.Start(t, newSampleDesign(t, "classroom"), 0)
	s := rawsocket.Dial(t, n.Nodes[0].Addresses().API)
	s.Expect(poolRequest, emptyPoolResponse)
	s.Expect(blocksRequest, emptyBlocksResponse)
	for i := 1; i <= 2; i++ {
		s.Expect(mintRequest, acceptedResponse)
		if got := s.RoundTrip(poolRequest); !poolResponsePattern(i).MatchString(got) {
			t.Fatalf("after merge %d, the pool is %s", i, got)
		}
	}
	s.Expect(blocksRequest, emptyBlocksResponse) // the rule requires three records
	s.Expect(mintRequest, acceptedResponse)
	await.NoError(t, "the pool is empty", func() error { return checkEqual(s.RoundTrip(poolRequest), emptyPoolResponse) })

	blocks := s.RoundTrip(blocksRequest)
	checkFirstBlock(t, blocks)
	s.Expect(`{"op":"blocks","args":{"start":1}}`, `{"status":200,"error":"OK","response":{"blocks":[],"next":1}}`)
	s.Expect(`{"op":"merge"}`, `{"status":500,"error":"Operation \"merge\" requires the following \"args\": \"pool\"","response":null}`)

	for _, v := range n.Nodes[1:] {
		other := rawsocket.Dial(t, v.Addresses().API)
		await.NoError(t, v.Name+" has the same chain", func() error { return checkEqual(other.RoundTrip(blocksRequest), blocks) })
		other.Expect(poolRequest, emptyPoolResponse)
	}
}

// checkFirstBlock checks a response with one block of three mints, each with the hash of the
// previous one.
func checkFirstBlock(t *testing.T, response string) {
	t.Helper()
	const hash = `"[0-9a-f]{64}"`
	names := regexp.MustCompile(`^\{"status":200,"error":"OK","response":\{"blocks":\[\{"index":1,"timestamp":"[^"]+","prevHash":` + hash +
		`,"hash":` + hash + `,"validator":` + hash + `,"round":[0-9]+,"bpm":0,"items":\[(.*)\]` +
		`,"name":"(?:alice|bob|carol|dave)","proposer":` + hash + `\}\],"next":1\}\}$`)
	found := names.FindStringSubmatch(response)
	if found == nil {
		t.Fatalf("the chain is %s", response)
	}
	var items []json.RawMessage
	if err := json.Unmarshal([]byte("["+found[1]+"]"), &items); err != nil || len(items) != 3 {
		t.Fatalf("the block has %d items (%v): %s", len(items), err, response)
	}
	before := "null"
	for i, text := range items {
		var item message.Item
		if err := item.UnmarshalJSON(text); err != nil {
			t.Fatalf("item %d: %v", i, err)
		}
		if want := fmt.Sprintf(mintedRecordFormat, item.Record.Time, before); string(text) != want {
			t.Errorf("item %d is %s, want %s", i, text, want)
		}
		before = `"` + item.Record.ID().String() + `"`
	}
}

func checkEqual(got, want string) error {
	if got != want {
		return fmt.Errorf("got %.1000s, want %.1000s", got, want)
	}
	return nil
}

// A transfer that its sender cannot pay enters the pool and is dropped when a node builds a block.
// The node logs the reason, and op record returns it. The other nodes drop the record when they
// build their next block.
func TestUnpayableTransferIsDropped(t *testing.T) {
	t.Parallel()

	d := newSampleDesign(t, "classroom")
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	n := inprocess.Start(t, d, 0)
	s := rawsocket.Dial(t, n.Nodes[0].Addresses().API)
	const poor = "11111111-1111-4111-8111-111111111111"
	s.Expect(strings.Replace(mintRequest, types.Genesis.String(), poor, 1), acceptedResponse)
	found := regexp.MustCompile(`"id":"([0-9a-f]{64})"\}\]`).FindStringSubmatch(s.RoundTrip(`{"op":"pool","args":{"ids":true}}`))
	if found == nil {
		t.Fatal("the transfer is not in the pool")
	}
	id := found[1]
	s.Expect(mintRequest, acceptedResponse)
	s.Expect(mintRequest, acceptedResponse)

	var blocks struct{ Response message.Blocks }
	await.NoError(t, "a block", func() error {
		err := json.Unmarshal([]byte(s.RoundTrip(blocksRequest)), &blocks)
		if err == nil && len(blocks.Response.Blocks) == 0 {
			err = errors.New("there is no block")
		}
		return err
	})
	block := blocks.Response.Blocks[0]
	if len(block.Items) != 2 || !block.Items[0].Record.IsMint() || !block.Items[1].Record.IsMint() {
		t.Errorf("the block is %+v, want the two valid records", block)
	}
	builder := slices.IndexFunc(n.Nodes, func(v *inprocess.Node) bool { return v.Name == block.Name })
	checkDropped(t, n.Nodes[builder], id)
	for _, v := range n.Nodes {
		own := rawsocket.Dial(t, v.Addresses().API)
		await.NoError(t, v.Name+" drops the transfer too", func() error {
			if response := own.RoundTrip(recordRequest(id)); !strings.Contains(response, `"state":"dropped"`) {
				own.Expect(mintRequest, acceptedResponse) // trigger another block
				return errors.New(response)
			}
			return nil
		})
		checkDropped(t, v, id)
	}
}

func recordRequest(id string) string { return fmt.Sprintf(`{"op":"record","args":{"id":"%s"}}`, id) }

// checkDropped checks that a node reports, by its API and once in its log, why it dropped the
// transfer.
func checkDropped(t *testing.T, v *inprocess.Node, id string) {
	t.Helper()
	const reason = "amount is 10000: the sender has 0"
	want := fmt.Sprintf(`{"status":200,"error":"OK","response":{"id":"%s","state":"dropped","index":0,"reason":"%s","head":`, id, reason)
	if response := rawsocket.Dial(t, v.Addresses().API).RoundTrip(recordRequest(id)); !strings.HasPrefix(response, want) {
		t.Errorf("%s responds with %s, want %s…", v.Name, response, want)
	}
	lines := v.Log.Find("record dropped")
	if len(lines) != 1 || lines[0]["id"] != id || lines[0]["reason"] != reason || lines[0]["level"] != "WARN" {
		t.Errorf("the log of %s contains %v", v.Name, lines)
	}
}
