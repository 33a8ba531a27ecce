package rpc

import (
	"github.com/posnet/posnet/node/rpc/errdefs"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

func runStaking(q *query) (any, error) { return q.server.backend.Staking(q.ctx) }

func runDelegations(q *query) (any, error) {
	account := q.account("account")
	if q.err != nil {
		return nil, q.err
	}

	return q.server.backend.Delegations(q.ctx, account)
}

func runStakes(q *query) (any, error) {
	from := max(1, q.integer("from"))
	to := q.integerIn("to", int64(types.MaxAmount), from, int64(types.MaxAmount))
	limit, err := q.listLimit()
	if err != nil {
		return nil, err
	}

	backend := q.server.backend
	to = min(to, int64(backend.Head())+1)
	if from > to {
		return nil, message.Errorf(message.StatusNotFound, "Height %d is not known yet: the current height is %d", from, to)
	}

	from = max(from, int64(backend.FirstStakeHeight()))
	if from > to {
		return nil, errdefs.PrunedBlock(uint64(to), uint64(from))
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
