package testcommand

import (
	"context"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/internal/basics/pause"
	"github.com/posnet/posnet/node/types"
)

const (
	// arrivalInterval is the time between two reads of the pool, and so the precision of an arrival.
	arrivalInterval = 200 * time.Millisecond
	// arrivalsPerRead keeps the reads from slowing a node under load. A record behind that many is noticed later.
	arrivalsPerRead = 500
	// maxArrivals limits the memory to some megabytes. The records of a load count, too.
	maxArrivals = 10 * maxRecords
)

// arrivals are the local times at which records were first seen in the pool of a node.
//
// Nothing else shows when a record was sent: its own time is random, and its block can come after a long halt.
type arrivals map[types.Hash]time.Time

// watch reads the pool of a node until the context ends, also across restarts of the node.
func (a arrivals) watch(ctx context.Context, url string) {
	for ctx.Err() == nil {
		if c, err := client.Dial(ctx, url, client.Options{}); err == nil {
			a.watchConnection(ctx, c)
			c.Close()
		}
		pause.For(ctx, arrivalInterval)
	}
}

func (a arrivals) watchConnection(ctx context.Context, c *client.Client) {
	for {
		pool, err := c.Pool(ctx, client.PoolArgs{Limit: arrivalsPerRead})
		if err != nil {
			return
		}

		now := time.Now()
		for _, item := range pool.Pool {
			if item.Record != nil {
				a.add(item.Record.ID(), now)
			}
		}

		if !pause.For(ctx, arrivalInterval) {
			return
		}
	}
}

func (a arrivals) add(id types.Hash, now time.Time) {
	if _, isKnown := a[id]; !isKnown && len(a) < maxArrivals {
		a[id] = now
	}
}
