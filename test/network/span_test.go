package network_test

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/internal/testkits/inprocess"
	"github.com/posnet/posnet/internal/testkits/rawsocket"
	"github.com/posnet/posnet/internal/testkits/topologytest"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// spanRule is the rule of the sample manifest. The tests replace its span by shortSpan.
const (
	spanRule  = "pool.span >= duration('3m')"
	shortSpan = 300 * time.Millisecond
)

// newSpanDesign returns the design of the sample manifest with a modified rule.
func newSpanDesign(t *testing.T, rule func(string) string) *topologytest.Design {
	t.Helper()
	d := newSampleDesign(t, "span")
	if d.Spec.Builder.When != spanRule {
		t.Fatalf("the sample's rule is %s", d.Spec.Builder.When)
	}
	d.Spec.Builder.When = rule(spanRule)
	d.Spec.Consensus.MinBlockInterval.Duration = 0
	return d
}

// The rule builds a block when the records of the pool arrived over a minimum time span. Their
// number and waiting time do not matter.
func TestBlocksBySpan(t *testing.T) {
	t.Parallel()

	n := inprocess.Start(t, newSpanDesign(t, func(rule string) string { return strings.Replace(rule, "3m", shortSpan.String(), 1) }), 0)
	s := rawsocket.Dial(t, n.Nodes[0].Addresses().API)

	// Three records that arrive together have no span, even after a long time.
	one := mintRequest[strings.Index(mintRequest, `{"sender"`):strings.Index(mintRequest, `]}}`)]
	s.Expect(strings.Replace(mintRequest, one, one+","+one+","+one, 1), acceptedResponse)
	awaitPools(t, n, 3)
	time.Sleep(2 * shortSpan) // longer than the span of the rule
	if got := s.RoundTrip(poolRequest); !poolResponsePattern(3).MatchString(got) {
		t.Fatalf("the pool is %s", got)
	}
	s.Expect(blocksRequest, emptyBlocksResponse)

	s.Expect(mintRequest, acceptedResponse)
	await.NoError(t, "one block of all four", func() error { return checkOneBlock(s, 4) })
	s.Expect(poolRequest, emptyPoolResponse)
}

func checkOneBlock(s *rawsocket.Socket, items int) error {
	var blocks struct{ Response message.Blocks }
	response := s.RoundTrip(blocksRequest)
	if err := json.Unmarshal([]byte(response), &blocks); err != nil {
		return err
	}
	if len(blocks.Response.Blocks) != 1 || len(blocks.Response.Blocks[0].Items) != items {
		return fmt.Errorf("the chain is %s", response)
	}
	return nil
}

// The span depends on the arrival of records, not on their t. Signed records with times that are
// hours apart do not trigger a block.
func TestSpanCannotBeForged(t *testing.T) {
	t.Parallel()

	d := newSpanDesign(t, func(rule string) string { return rule + " || pool.size >= 4" })
	key := types.GenerateKey()
	d.Spec.Ledger.Accounts = []v1alpha1.AccountBalance{{Account: key.Public().String(), Balance: 100}}
	n := inprocess.Start(t, d, 0)
	c := n.Nodes[0].Dial()
	s := rawsocket.Dial(t, n.Nodes[0].Addresses().API)
	for i, claimed := range []time.Duration{-5 * time.Hour, -3 * time.Hour, -time.Hour, 0} {
		r := &types.Record{
			Type: types.Transfer, Time: types.TimeOf(time.Now().Add(claimed)), Nonce: uint64(i), Amount: 1,
			Sender: types.KeyedAccount(key.Public()), Receiver: types.KeyedAccount(d.Authority.Public()),
		}
		if err := c.Merge(context.Background(), r.Sign(n.Genesis.Network(), key)); err != nil {
			t.Fatal(err)
		}
		if i < 3 { // nodes evaluate the rule after each change of the pool
			awaitPools(t, n, i+1)
			s.Expect(blocksRequest, emptyBlocksResponse)
		}
	}
	await.NoError(t, "one block of all four", func() error { return checkOneBlock(s, 4) })
}

func awaitPools(t *testing.T, n *inprocess.Network, size int) {
	t.Helper()
	for _, v := range n.Nodes {
		c := v.Dial()
		await.NoError(t, fmt.Sprintf("%d records in the pool of %s", size, v.Name), func() error {
			pool, err := c.Pool(context.Background(), client.PoolArgs{})
			if err == nil && len(pool.Pool) != size {
				err = fmt.Errorf("the pool has %d records", len(pool.Pool))
			}
			return err
		})
	}
}
