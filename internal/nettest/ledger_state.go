package nettest

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/expression"
)

// blockVariables are prefixes of the variables that follow from the blocks of the history.
var blockVariables = []string{
	"height", "blocks", "blockTime", "finality.", "won", "missed", "stake", "largestStake", "jailed", "banned", "burned", "slashed",
}

// ledgerState lets an expression read one height. A driver reads accounts and pools at the newest block of a node, so
// the history of an observation ends with that block.
type ledgerState struct{ *view }

// isMissing reports whether the observation lacks the state, or has one that is older than the history.
func (l ledgerState) isMissing() bool {
	return l.Ledger.IsTorn || l.Ledger.StateHeight > 0 && toInt64(l.Ledger.StateHeight) < l.status.Network.Height
}

// isAwaitedBy reports whether a step cannot end at the current moment, because it would compare the state with an
// earlier block.
func (l ledgerState) isAwaitedBy(s *step) bool {
	compares := func(e *expression.Expression) bool {
		return e != nil && uses(e, slices.Concat(accountVariables, poolVariables)...) && uses(e, blockVariables...)
	}
	return l.isAhead() && (compares(s.until) || compares(s.after))
}

// isAhead reports whether the history has yet to reach the block of the state.
func (l ledgerState) isAhead() bool { return toInt64(l.Ledger.StateHeight) > l.status.Network.Height }

// ownStake returns a validator's part of its pool.
func (l ledgerState) ownStake(name string) int64 {
	if pool := delegator(l).findPool(name); pool != nil && l.Ledger.Staking != nil {
		return toInt64(pool.OwnStake)
	}
	return l.row(name).Staking.OwnStake
}
