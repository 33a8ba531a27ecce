package consensus

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// A validator that has lost its disk learns of its lock when a peer returns its precommit. The block or the quorum of
// prevotes for it may be lost for good. The validator could then neither convince the others of that block nor vote for
// another one, and a chain that needs it would halt.

// tryReleaseReturnedLock releases such a lock once the others have shown that its block was not decided. A lock from
// this node's own disk is never released: that would be unsafe with faulty validators.
func (c *Core) tryReleaseReturnedLock() bool {
	if !c.lockReturned || c.canJustifyLock() || !c.isLockOutvoted() {
		return false
	}

	if c.validRound == c.lockedRound {
		c.validBlock, c.validRound = nil, types.NoRound
	}
	c.lockedBlock, c.lockedRound, c.lockReturned = types.Hash{}, types.NoRound, false
	return true
}

// canJustifyLock reports whether this node has all that the others need to vote for the locked block.
func (c *Core) canJustifyLock() bool {
	b := c.findBlock(c.lockedBlock)
	return b != nil && b.status == valid && c.getOrCreateRound(c.lockedRound).prevotes.quorumFor(c.lockedBlock)
}

// isLockOutvoted reports whether a member of each quorum has prevoted another block after the round of the lock. Had a
// quorum precommitted the locked block, none of its honest members would have done that.
func (c *Core) isLockOutvoted() bool {
	outvotes := func(b blockStake) bool {
		return !b.block.IsZero() && b.block != c.lockedBlock && !c.validators.IsQuorum(c.validators.Total()-b.stake)
	}

	for number, r := range c.rounds {
		if number > c.lockedRound && slices.ContainsFunc(r.prevotes.blocks, outvotes) {
			return true
		}
	}
	return false
}
