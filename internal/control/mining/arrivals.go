package mining

import (
	"context"
	"sync"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// arrivals ends the pause between two polls when the nodes have the last block. If a node fails here, the polls
// decide, which costs one interval.
type arrivals struct {
	connections *Connections

	signal chan []Node // receives those that have the block, once
	once   sync.Once
	wg     sync.WaitGroup
}

func newArrivals(c *Connections) *arrivals {
	return &arrivals{connections: c, signal: make(chan []Node, 1)}
}

// watch waits in the background until ctx ends. Only its first call has an effect.
func (a *arrivals) watch(ctx context.Context, nodes observation, height uint64) {
	a.once.Do(func() {
		a.wg.Go(func() {
			hasBlock := make([]bool, len(nodes))
			var all sync.WaitGroup
			for i, n := range nodes {
				all.Go(func() { hasBlock[i] = a.awaitHeight(ctx, n.Address, height) })
			}
			all.Wait()

			var arrived []Node
			for i, n := range nodes {
				if hasBlock[i] {
					arrived = append(arrived, n.Node)
				}
			}
			a.signal <- arrived
		})
	})
}

// awaitHeight needs a connection of its own, because a request that a node holds delays the next ones. A node holds it
// for five seconds, after which an interval no longer matters.
func (a *arrivals) awaitHeight(ctx context.Context, address string, height uint64) (hasBlock bool) {
	c, err := a.connections.get(ctx, address)
	if err != nil {
		return false
	}

	var balance message.Balance
	args := map[string]any{"account": types.Genesis, "minHeight": height}
	if c.Do(ctx, message.OpBalance, args, &balance) != nil {
		go c.Close() // which takes a second if the node still holds the request
		return false
	}
	a.connections.put(address, c)

	return balance.Head >= height
}

// pause returns the nodes that have the last block, if they have ended it.
func (a *arrivals) pause(ctx context.Context, interval time.Duration) (arrived []Node) {
	select {
	case <-ctx.Done():
	case arrived = <-a.signal:
	case <-time.After(interval):
	}
	return arrived
}
