package client

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// missingBlockTimeout is how long a node that hears all validators must stay at one height to show that no later block exists.
// Peers report their heights each second, and a node takes up to ten seconds to notice that it is stuck.
const missingBlockTimeout = 15 * time.Second

// checkLastBlock returns ErrReverted if the last block that was read is no longer in the chain. Its hash covers all earlier blocks.
func (f *follower[Item, Frame]) checkLastBlock(ctx context.Context, c *connection) error {
	if f.position.hash == "" {
		return nil
	}

	status, err := f.awaitLastBlock(ctx, c)
	if err != nil {
		return err
	}
	hash, err := f.readLastHash(ctx, c, status)
	if err != nil {
		return err
	}

	if shortHash(hash) != f.position.hash {
		return f.position.goneError(status)
	}
	return nil
}

// awaitLastBlock returns a status of the node that includes the last block. It gives up a node that may merely lag.
func (f *follower[Item, Frame]) awaitLastBlock(ctx context.Context, c *connection) (status message.Status, err error) {
	required := f.position.lastHeight()
	began := time.Now()

	for status = c.status; status.Height < required; {
		if f.position.isBeyondChain(status, time.Since(began)) {
			return status, f.position.goneError(status)
		}
		if err := f.checkPosition(ctx, c); err != nil {
			return status, err
		}
		pause(ctx, retryDelay, nil)

		limited, cancel := context.WithTimeout(ctx, requestTimeout)
		status, err = c.Status(limited)
		cancel()
		if err != nil {
			return status, err
		}

		mayLag := status.Height != c.status.Height || !hearsAllValidators(status)
		if status.Height < required && mayLag {
			return status, fmt.Errorf("the loop needs block %d, and the node has reached block %d", required, status.Height)
		}
	}

	return status, nil
}

// isBeyondChain reports whether a node that lacks the last block shows that the whole network lacks it. The node has been at
// its height for the given time. In doubt, the node lags: a program discards its data when it learns that the block is gone.
func (b bookmark) isBeyondChain(s message.Status, unchanged time.Duration) bool {
	if s.Reverts > b.reverts {
		// The block is older than the revert, so only the checkpoint can have kept it.
		if s.LastRevert == nil || s.LastRevert.Height < b.lastHeight() {
			return true
		}
	}

	isOnlyValidator := s.Peers == 0
	return hearsAllValidators(s) && (isOnlyValidator || unchanged >= missingBlockTimeout)
}

// hearsAllValidators reports whether a node would learn of any block that it lacks.
func hearsAllValidators(s message.Status) bool {
	isConnected := s.OnlineStake == s.TotalStake && len(s.Absent) == 0
	return s.Ready && isConnected && s.Faults == nil
}

// readLastHash returns the hash that the node's chain has at the height of the last block. That block may be pruned, so
// it reads the next one, which the loop needs anyway.
func (f *follower[Item, Frame]) readLastHash(ctx context.Context, c *connection, status message.Status) (types.Hash, error) {
	height := f.position.lastHeight()
	if status.Height == height {
		return status.HeadHash, nil
	}

	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	next, err := c.Block(ctx, int64(height+1), BlockArgs{Items: new(false)})
	if f.needsEvents && isBackfilling(err) { // backfill brings no events, so the wait could be in vain
		_, eventsErr := c.Events(ctx, message.EventQuery{From: f.position.height, Limit: 1})
		err = cmp.Or(eventsErr, err)
	}

	return next.PrevHash, err
}

// goneError returns the error for a last block that is not in the chain of a node.
func (b bookmark) goneError(s message.Status) error {
	if s.Reverts > b.reverts {
		return ErrReverted
	}
	return restoredError{b.lastHeight()}
}

// restoredError is ErrReverted for a chain that has lost a block without a revert.
type restoredError struct{ height uint64 }

func (e restoredError) Error() string {
	return fmt.Sprintf("block %d is no longer in the chain, as after a restore from a copy: start again without a bookmark", e.height)
}

func (restoredError) Unwrap() error { return ErrReverted }
