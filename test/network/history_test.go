package network_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// requestOf sends one request on a new connection, and decodes the response.
func requestOf[T any](t *testing.T, v *inprocess.Node, format string, args ...any) T {
	t.Helper()
	text := rawsocket.Dial(t, v.Addresses().API).RoundTrip(fmt.Sprintf(format, args...))

	var out struct{ Response T }
	if err := json.Unmarshal([]byte(text), &out); err != nil || !strings.HasPrefix(text, `{"status":200`) {
		t.Fatalf("%s: %s, %v", v.Name, text, err)
	}

	return out.Response
}

// A client changes the node after each event and each page. One node has just restarted, and is behind.
func TestPositionsAndCursorsAreValidOnAllNodes(t *testing.T) {
	t.Parallel()

	d := newSampleDesign(t, "quickstart")
	d.Spec.Builder.When = "pool.size >= 1"
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	nodes := inprocess.Start(t, d, 0).Nodes
	c := nodes[0].Dial()

	shop := types.KeyedAccount(types.GenerateKey().Public())
	other := types.KeyedAccount(types.GenerateKey().Public())
	var want []types.Hash
	for i := range 9 {
		if i == 6 {
			nodes[3].Stop()
		}
		if i%3 == 1 {
			commitRecord(t, c, newMint(other, 1))
			continue
		}

		payment := newMint(shop, 1)
		commitRecord(t, c, payment)
		want = append(want, payment.ID())
	}
	nodes[3].Start()

	var got []types.Hash
	var height uint64
	for i := 3; len(got) < len(want); i++ {
		socket := rawsocket.Dial(t, nodes[i%len(nodes)].Addresses().API)
		socket.RoundTrip(fmt.Sprintf(`{"op":"subscribe","args":{"topics":["records"],"account":%q,"from":%d}}`,
			shop, height+1))

		var event message.Event
		if err := json.Unmarshal([]byte(socket.Receive()), &event); err != nil {
			t.Fatal(err)
		}
		height = event.Records.Height
		for _, r := range event.Records.Records {
			got = append(got, r.Record.ID())
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("events: got %v, want %v", got, want)
	}

	awaitHeight(t, height, nodes...)
	restarted := nodes[3].Dial()
	await.NoError(t, "the index of the restarted node is complete", func() error {
		s, err := restarted.Status(t.Context())
		if err == nil && !s.Index.Complete {
			err = fmt.Errorf("the index is %+v", s.Index)
		}
		return err
	})

	var page message.History
	for i, id := range slices.Backward(want) {
		v := nodes[i%len(nodes)]
		page = requestOf[message.History](t, v, `{"op":"history","args":{"account":%q,"limit":1,"cursor":%q}}`,
			shop, page.Next)
		if len(page.Records) != 1 || page.Records[0].ID != id || (page.Next == "") != (i == 0) || !page.Index.Complete {
			t.Fatalf("payment %d on %s: %+v", i, v.Name, page)
		}

		block := requestOf[message.Block](t, v, `{"op":"block","args":{"height":%d}}`, page.Records[0].Height)
		found := requestOf[message.Block](t, v, `{"op":"block","args":{"hash":%q}}`, block.Hash)
		if found.Index != block.Index {
			t.Errorf("the hash of block %d leads to block %d", block.Index, found.Index)
		}
	}
}
