package sim

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/types"
)

// A node can send its votes in another order than it signed them, as when it repeats stored votes after a crash.
func TestLockIsCheckedInAnyOrder(t *testing.T) {
	a, b := types.Hash{'a'}, types.Hash{'b'}
	prevote := func(round uint32, block types.Hash) *types.Vote {
		return &types.Vote{Kind: types.Prevote, Height: 1, Round: round, Block: block}
	}
	precommit := func(round uint32, block types.Hash) *types.Vote {
		return &types.Vote{Kind: types.Precommit, Height: 1, Round: round, Block: block}
	}

	for name, c := range map[string]struct {
		quorums    []types.Hash // what the other three validators prevote, by round
		votes      []*types.Vote
		breaksLock bool
	}{
		"another block in the round of the lock": {
			quorums: []types.Hash{a},
			votes:   []*types.Vote{prevote(0, b), precommit(0, a)},
		},
		"another block before the lock": {
			quorums: []types.Hash{{}, a},
			votes:   []*types.Vote{prevote(0, b), precommit(1, a)},
		},
		"the locked block": {
			quorums: []types.Hash{a},
			votes:   []*types.Vote{precommit(0, a), prevote(1, a)},
		},
		"another block after a newer quorum": {
			quorums: []types.Hash{a, b},
			votes:   []*types.Vote{precommit(0, a), prevote(2, b)},
		},
		"another block without a quorum": {
			quorums:    []types.Hash{a},
			votes:      []*types.Vote{precommit(0, a), prevote(1, b)},
			breaksLock: true,
		},
		"another block with a quorum only in its own round": {
			quorums:    []types.Hash{a, b},
			votes:      []*types.Vote{precommit(0, a), prevote(1, b)},
			breaksLock: true,
		},
		"the block of a replaced lock": {
			quorums:    []types.Hash{a, b},
			votes:      []*types.Vote{precommit(0, a), precommit(1, b), prevote(2, a)},
			breaksLock: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, votes := range allOrders(c.votes) {
				w := newSimulation(faultFree(1, 1, 4, nil), nil, nil)
				for round, block := range c.quorums {
					for _, other := range w.nodes[1:] {
						w.checker.checkSigned(other, prevote(uint32(round), block))
					}
				}

				var sent []string
				for _, vote := range votes {
					w.checker.checkSigned(w.nodes[0], vote)
					sent = append(sent, describe(vote))
				}

				reportsLock := w.failure != nil && strings.Contains(w.failure.Error(), "is locked by")
				switch {
				case c.breaksLock && !reportsLock:
					t.Errorf("%q: got %v, want a broken lock", sent, w.failure)
				case !c.breaksLock && w.failure != nil:
					t.Errorf("%q: %v", sent, w.failure)
				}
			}
		})
	}
}

func allOrders(votes []*types.Vote) [][]*types.Vote {
	if len(votes) == 0 {
		return [][]*types.Vote{nil}
	}

	var orders [][]*types.Vote
	for _, rest := range allOrders(votes[1:]) {
		for position := range votes {
			orders = append(orders, slices.Insert(slices.Clone(rest), position, votes[0]))
		}
	}
	return orders
}
