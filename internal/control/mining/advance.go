package mining

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// expiryMargin is the time that a waiting record must have left after an advance, so that it still gets a block.
const expiryMargin = time.Minute

// AdvanceFunc moves the time of the chain forward, and then mines like a Func. The last block has the new time.
type AdvanceFunc func(ctx context.Context, by time.Duration, blocks uint64, report func(Progress)) error

// Advance is a move of the chain's time before the first block of a run.
type Advance struct {
	By     time.Duration
	MaxAge time.Duration // at which an unsigned record expires
	// Store makes the move, and returns the new time. It is called at most once, and only if the chain is not halted and
	// no waiting record would expire. The nodes notice the move with their next order.
	Store func() (types.Time, error)
}

// advanceTime makes the move of the run, if it has one.
func (r *run) advanceTime(ctx context.Context, seen observation) (err error) {
	if r.Advance == nil {
		return nil
	}

	// A mint that waits only at a node without new blocks may expire, which its client reports. Mining could not give it a block.
	for _, n := range seen.following() {
		if err := r.Advance.checkPool(ctx, n, r.network.Authority.Public()); err != nil {
			return err
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}

	r.newTime, err = r.Advance.Store()
	return err
}

// checkPool returns an error unless all records that wait at a node outlast the advance. Only unsigned ones can expire.
func (a *Advance) checkPool(ctx context.Context, n observedNode, authority types.PublicKey) error {
	if n.status.PoolUnsigned == 0 {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, sharingTimeout)
	defer cancel()

	pool, err := fetchPool(ctx, n)
	if err != nil {
		return fmt.Errorf("cannot read the records that wait at %s: %w", n.Name, err)
	}

	oldestValid := types.Time(n.status.Time).Add(a.By + expiryMargin - a.MaxAge)
	expires := func(item message.Item) bool {
		if item.Record == nil {
			return false
		}
		_, isSigned := item.Signer(authority)
		return !isSigned && item.Record.Time < oldestValid
	}
	if hasUnlisted := pool.More > 0; hasUnlisted || slices.ContainsFunc(pool.Pool, expires) {
		return fmt.Errorf("cannot advance the time by %v: unsigned records, such as mints, wait at %s, and expire after %v: "+
			"stop sending them, and mine without --advance until they are in a block", a.By, n.Name, a.MaxAge)
	}
	return nil
}

// awaitNewTime makes a block with the new time the last one of the run. On a busy chain, the block at the target may have
// been proposed before the move.
func (r *run) awaitNewTime(seen observation) {
	height := seen.height()
	isAwaited := r.newTime != 0 && r.progress.Time == 0
	if !isAwaited || height < r.progress.Target {
		return
	}

	r.progress.Target = height + 1
	for _, n := range seen.responding() {
		if n.status.Height == height && types.Time(n.status.HeadTime) >= r.newTime {
			r.progress.Target, r.progress.Time = height, n.status.HeadTime
		}
	}
	r.progress.Height = height
	r.Report(r.progress)
}
