package mining

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

const (
	// maxSharedRecords is how many of the oldest records are shared. Further ones depend on gossip.
	maxSharedRecords = 1000
	// sharingTimeout limits reading the pools, and again filling them. Both usually take milliseconds. Mining then
	// begins with the pools as they are.
	sharingTimeout = 10 * time.Second
)

// poolLimits fit maxSharedRecords records with the most data, which is in hex.
var poolLimits = client.Limits{Bytes: maxSharedRecords * (2*types.MaxDataBytes + 1024), Values: maxSharedRecords * 32}

// pooledRecord is a record with the nodes that have it.
type pooledRecord struct {
	record  *types.Record
	holders []observedNode
}

// sharePools gives each node the records that wait at the others. Any validator can be the proposer, and gossip may not
// have reached it when a client that has just sent a record asks for a block.
//
// Errors are ignored. A node that fails here would not propose either, and a node rightly rejects a record if it has
// another one with the same nonce.
func sharePools(ctx context.Context, seen observation) {
	nodes := seen.following()
	if len(nodes) < 2 {
		return
	}
	records := readPools(ctx, nodes)

	ctx, cancel := context.WithTimeout(ctx, sharingTimeout)
	defer cancel()

	var wg sync.WaitGroup
	for _, n := range nodes {
		if missing := missingAt(n, records); len(missing) > 0 {
			wg.Go(func() { fillPool(ctx, n, missing) })
		}
	}
	wg.Wait()
}

// readPools returns the oldest records of the nodes. It reads one pool at a time, which bounds the memory.
func readPools(ctx context.Context, nodes observation) (records []*pooledRecord) {
	ctx, cancel := context.WithTimeout(ctx, sharingTimeout)
	defer cancel()

	byID := map[types.Hash]*pooledRecord{}
	for _, n := range nodes {
		for _, r := range readPool(ctx, n) {
			if byID[r.ID()] == nil && len(records) < maxSharedRecords {
				byID[r.ID()] = &pooledRecord{record: r}
				records = append(records, byID[r.ID()])
			}
			if known := byID[r.ID()]; known != nil {
				known.holders = append(known.holders, n)
			}
		}
	}

	return records
}

func readPool(ctx context.Context, n observedNode) (records []*types.Record) {
	if n.status.PoolSize+n.status.PoolQueued == 0 {
		return nil
	}

	pool, err := fetchPool(ctx, n)
	if err != nil {
		return nil
	}

	for _, item := range pool.Pool[:min(len(pool.Pool), maxSharedRecords)] {
		if item.Record != nil && !item.ID().IsZero() { // without an id, each node would give it another time
			records = append(records, item.Record)
		}
	}
	return records
}

func fetchPool(ctx context.Context, n observedNode) (message.Pool, error) {
	c, err := client.Dial(ctx, n.Address, client.Options{Limits: poolLimits})
	if err != nil {
		return message.Pool{}, err
	}
	defer c.Close()

	return c.Pool(ctx, client.PoolArgs{Limit: maxSharedRecords})
}

// missingAt returns the records that a node lacks, unless a fault keeps it from all nodes that have them.
func missingAt(n observedNode, records []*pooledRecord) (missing []*types.Record) {
	isSelf := func(holder observedNode) bool { return holder.Node == n.Node }
	canSend := func(holder observedNode) bool { return holder.canSendTo(n) }

	for _, r := range records {
		if !slices.ContainsFunc(r.holders, isSelf) && slices.ContainsFunc(r.holders, canSend) {
			missing = append(missing, r.record)
		}
	}
	return missing
}

// fillPool sends records one by one, because a node rejects a whole request for one record.
func fillPool(ctx context.Context, n observedNode, records []*types.Record) {
	c, err := client.Dial(ctx, n.Address, client.Options{Limits: responseLimits})
	if err != nil {
		return
	}
	defer c.Close()

	if status, err := c.Status(ctx); err != nil || status.Reverts != n.status.Reverts {
		return // the records belong to an abandoned history
	}

	for _, r := range records {
		_ = c.Merge(ctx, r) // see sharePools
	}
}
