package staking

import "github.com/posnet/posnet/node/types"

// Position is a delegation as the state has it. Rewards and slashes do not change it. The position at a slash is
// therefore Event.Before of the delegation's next event or, without one, that in the newest state.
type Position delegation

// Position returns the delegation of an account to a validator. It is empty if there is none.
func (s *State) Position(owner, validator types.PublicKey) Position {
	return Position(s.delegations.get(pair{validator, owner}))
}

// Slash has the exchange rates that a slash has changed, from which the loss of each delegation follows.
type Slash struct {
	openEpoch uint64
	pool      rateChange
	exits     []rateChange // of the batches that were liable
	deposits  []depositBatch
}

type rateChange struct {
	epoch         uint64 // 0 for the pool
	before, after pool
}

// depositBatch is deposits that are in the pool, but not all settled.
type depositBatch struct {
	epoch  uint64
	tokens uint64
	rate   pool
}

// Loss returns the bonded and unbonding tokens that a position has lost: the difference of its Delegation before
// and after the slash. Each value is rounded down, so the losses need not add up to the burned tokens.
func (s *Slash) Loss(p Position) (tokens uint64) {
	inPool := p.shares
	for _, d := range s.deposits {
		if d.epoch == p.depositEpoch {
			sum := batch{batchFields: batchFields{Deposits: d.tokens, DepositRate: d.rate}}
			inPool = inPool.plus(sum.takeDeposit(p.deposit))
		}
	}

	for _, e := range p.exits {
		if e.Epoch >= s.openEpoch {
			inPool = inPool.plus(e.Shares)
		}
		for _, change := range s.exits {
			if change.epoch == e.Epoch {
				tokens += change.loss(e.Shares)
			}
		}
	}

	return tokens + s.pool.loss(inPool)
}

func (c rateChange) loss(s Shares) uint64 {
	if c.before.Shares.isZero() {
		return 0
	}

	return c.before.value(s) - c.after.value(s)
}
