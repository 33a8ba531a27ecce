package mining

import (
	"context"
	"sync"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// arrivals ends the pause between two polls when the nodes have the last block. Only the polls decide, so a node that
// fails here costs one interval.
type arrivals struct {
	connections *Connections

	signal chan struct{}
	once   sync.Once
	wg     sync.WaitGroup
}

func newArrivals(c *Connections) *arrivals {
	return &arrivals{connections: c, signal: make(chan struct{}, 1)}
}

// watch waits in the background until ctx ends. Only its first call has an effect.
func (a *arrivals) watch(ctx context.Context, nodes observation, height uint64) {
	a.once.Do(func() {
		a.wg.Go(func() {
			var all sync.WaitGroup
			for _, n := range nodes {
				all.Go(func() { a.awaitHeight(ctx, n.Address, height) })
			}

			all.Wait()
			a.signal <- struct{}{}
		})
	})
}

// awaitHeight needs a connection of its own, because a request that a node holds delays the next ones. A node holds it
// for five seconds, after which an interval no longer matters.
func (a *arrivals) awaitHeight(ctx context.Context, address string, height uint64) {
	c, err := a.connections.get(ctx, address)
	if err != nil {
		return
	}

	args := map[string]any{"account": types.Genesis, "minHeight": height}
	if c.Do(ctx, message.OpBalance, args, new(message.Balance)) != nil {
		go c.Close() // which takes a second if the node still holds the request
		return
	}
	a.connections.put(address, c)
}

func (a *arrivals) pause(ctx context.Context, interval time.Duration) {
	select {
	case <-ctx.Done():
	case <-a.signal:
	case <-time.After(interval):
	}
}
