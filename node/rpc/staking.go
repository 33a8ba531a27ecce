package rpc

import (
	"context"

	"github.com/posnet/posnet/node/internal/pruned"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

// stakingBackend is an optional extension of Backend.
type stakingBackend interface {
	// Staking returns all validators with their pools.
	Staking(ctx context.Context) (message.Staking, error)
	// Delegations returns the tokens that an account has with validators.
	Delegations(ctx context.Context, account types.Account) (message.Delegations, error)
}

// stakesBackend is an optional extension of Backend.
type stakesBackend interface {
	// StakeSample returns the stakes of a height from FirstStakeHeight to Head+1, even if its block is pruned.
	StakeSample(height uint64) (message.StakeSample, error)
	// FirstStakeHeight returns the oldest height whose stakes are known.
	FirstStakeHeight() uint64
}

var errNoStaking = message.Errorf(message.StatusForbidden, "This node does not support staking")

func runStaking(q *query) (any, error) {
	backend, ok := q.server.backend.(stakingBackend)
	if !ok {
		return nil, errNoStaking
	}

	return backend.Staking(q.ctx)
}

func runDelegations(q *query) (any, error) {
	account := q.account("account")
	if q.err != nil {
		return nil, q.err
	}

	backend, ok := q.server.backend.(stakingBackend)
	if !ok {
		return nil, errNoStaking
	}

	return backend.Delegations(q.ctx, account)
}

func runStakes(q *query) (any, error) {
	from := max(1, q.integer("from"))
	to := q.integerIn("to", int64(types.MaxAmount), from, int64(types.MaxAmount))
	limit, err := q.listLimit()
	if err != nil {
		return nil, err
	}

	backend, ok := q.server.backend.(stakesBackend)
	if !ok {
		return nil, errNoStaking
	}

	to = min(to, int64(q.server.backend.Head())+1)
	if from > to {
		return nil, message.Errorf(message.StatusNotFound, "Height %d is not known yet: the current height is %d", from, to)
	}

	from = max(from, int64(backend.FirstStakeHeight()))
	if from > to {
		return nil, pruned.Block(uint64(to), uint64(from))
	}

	var out message.Stakes
	intervals := min(int64(limit)-1, to-from)
	for remaining := intervals; remaining >= 0; remaining-- {
		sample, err := backend.StakeSample(uint64(to - (to-from)*remaining/max(intervals, 1)))
		if err != nil {
			return nil, err
		}
		out.Samples = append(out.Samples, sample)
	}

	return out, nil
}
