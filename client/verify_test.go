package client_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/client/light"
	"github.com/posnet/posnet/internal/testkits/await"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// connectVerifying returns a network that proves each payment.
func connectVerifying(t testing.TB, url string) *client.Network {
	t.Helper()

	var n *client.Network
	verify := func(ctx context.Context, c *client.Client, id types.Hash) error {
		_, verified, err := light.Fetch(ctx, c, id)
		if err == nil && verified.Network != n.ID() {
			return fmt.Errorf("the proof is of network %s, not %s", verified.Network, n.ID())
		}
		return err
	}

	n, err := client.Connect(t.Context(), []string{url}, client.NetworkOptions{Timeout: await.Timeout, Verify: verify})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)

	return n
}

func TestProofsOfConnectionShareItsGenesis(t *testing.T) {
	t.Parallel()

	for _, validators := range []int{1, 2} { // each network has its own genesis
		_, urls := startNodes(t, validators, "pool.size >= 10")
		r := startCountingRelay(t, urls[0], promptly)
		n := connectVerifying(t, r.url)
		before := r.requests()[message.OpGenesis]

		payments := newPayments(10)
		sendAll(t.Context(), n.Send, payments)
		wantAllPaid(t, n, payments)

		if reads := r.requests()[message.OpGenesis] - before; reads != 1 {
			t.Errorf("%d verified payments read the genesis %d times", len(payments), reads)
		}
	}
}

func TestFailedReadOfGenesisIsRepeated(t *testing.T) {
	t.Parallel()
	_, urls := startNodes(t, 1, atOnce)
	id := pay(t.Context(), connect(t, urls...), 1).want(t, client.Committed, "").ID

	r := startRelay(t, urls[0], func(_ message.Op, r *message.Response) { replaceIn(r, `"authority"`, `"unknown"`) })
	c, err := client.Dial(t.Context(), r.url, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	if _, _, err := light.Fetch(t.Context(), c, id); err == nil {
		t.Fatal("an invalid genesis is accepted")
	}

	r.setEdit(unchanged)
	proof, _, err := light.Fetch(t.Context(), c, id)
	if err == nil {
		_, err = proof.Verify()
	}
	if err != nil {
		t.Error(err)
	}
}
