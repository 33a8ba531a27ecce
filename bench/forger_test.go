package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// forgeryInterval is the time between two invalid signatures for each node: nearly every batch gets one.
const forgeryInterval = 50 * time.Millisecond

// BenchmarkInvalidSignatures is BenchmarkThroughput while another client sends records with invalid signatures to
// all nodes. forgeries/s counts those that were verified, and not rejected because of overload.
func BenchmarkInvalidSignatures(b *testing.B) {
	n := startNetwork(b, nil)

	ctx, stop := context.WithCancel(n.ctx)
	defer stop()

	began := time.Now()
	var verified atomic.Int64
	var requests errgroup.Group
	for _, p := range n.Nodes {
		c := n.dial(p)
		requests.Go(func() error {
			for ; ctx.Err() == nil; time.Sleep(forgeryInterval) {
				requests.Go(func() error { return sendForgery(n.ctx, c, &verified) })
			}
			return nil
		})
	}

	n.measure(saturation())
	stop()
	n.check(requests.Wait())
	b.ReportMetric(float64(verified.Load())/time.Since(began).Seconds(), "forgeries/s")
}

// sendForgery sends a transfer that is signed for another network, and expects its rejection.
func sendForgery(ctx context.Context, c *client.Client, verified *atomic.Int64) error {
	key := types.GenerateKey()
	err := c.Merge(ctx, client.NewAccount(key, types.Hash{}, 0).Transfer(types.KeyedAccount(key.Public()), 1))

	switch rejection, ok := errors.AsType[*client.Error](err); {
	case ok && strings.Contains(err.Error(), "signature is invalid"):
		verified.Add(1)
	case !ok || rejection.Status != message.StatusTooManyRequests && rejection.Status != message.StatusServiceUnavailable:
		return fmt.Errorf("the response to an invalid signature is %v", err)
	}

	return nil
}
