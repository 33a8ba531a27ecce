package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/types"
)

// forgeryInterval is the time between two invalid signatures for each node: nearly every batch gets one.
const forgeryInterval = 50 * time.Millisecond

// BenchmarkInvalidSignatures is BenchmarkThroughput while another client sends records with invalid signatures to
// all nodes.
func BenchmarkInvalidSignatures(b *testing.B) {
	n := startNetwork(b, nil)

	ctx, stop := context.WithCancel(n.ctx)
	defer stop()

	var requests errgroup.Group
	for _, p := range n.Nodes {
		c := n.dial(p)
		requests.Go(func() error {
			for ; ctx.Err() == nil; time.Sleep(forgeryInterval) {
				requests.Go(func() error { return sendForgery(n.ctx, c) })
			}
			return nil
		})
	}

	n.measure(saturation())
	stop()
	n.check(requests.Wait())
}

// sendForgery sends a transfer that is signed for another network, and expects its rejection.
func sendForgery(ctx context.Context, c *client.Client) error {
	key := types.GenerateKey()
	err := c.Merge(ctx, client.NewAccount(key, types.Hash{}, 0).Transfer(types.KeyedAccount(key.Public()), 1))

	rejection, ok := errors.AsType[*client.Error](err)
	if ok && (rejection.Status == 429 || rejection.Status == 503 || strings.Contains(err.Error(), "signature is invalid")) {
		return nil
	}
	return fmt.Errorf("the response to an invalid signature is %v", err)
}
