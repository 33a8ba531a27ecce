//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/types"
)

// testRecords sends records to one node. All nodes have them in the same blocks.
func testRecords(t *testing.T, w *suite) {
	n := w.quickstart(t)
	key := types.NewPrivateKey(types.SumHash([]byte(t.Name())))
	to := types.KeyedAccount(key.Public())
	c := n.dial(t, "bob")
	const count = 5
	for i := range count {
		must(t, c.Merge(withTimeout(t, testTimeout), client.Mint(to, uint64(i+1))))
	}
	for _, validator := range n.validators(t) {
		n.awaitBalance(t, validator, to, 1+2+3+4+5)
	}
	found := 0
	for _, b := range n.checkSameBlocks(t) {
		for _, item := range b.Items {
			if item.Record.Receiver == to {
				found++
			}
		}
	}
	if found != count {
		t.Errorf("%d of %d records are in blocks", found, count)
	}
}

// awaitBalance waits until a node reports a balance.
func (n *network) awaitBalance(t *testing.T, validator string, account types.Account, want uint64) {
	t.Helper()
	c := n.dial(t, validator)
	ctx := withTimeout(t, testTimeout)

	await.NoErrorWithin(t, testTimeout, validator+" reports the balance", func() error {
		b, err := c.Balance(ctx, account)
		if err == nil && b.Balance != want {
			return fmt.Errorf("it is %d, want %d", b.Balance, want)
		}
		return err
	})
}
