package consensus

import "github.com/posnet/posnet/node/types"

// A validator that has lost its disk learns of its lock when a peer returns its precommit. The block or the quorum of
// prevotes for it may be gone. The validator could then neither propose that block nor vote for another one, and a
// chain that needs it would halt.

// tryReleaseReturnedLock releases such a lock once the other validators have outvoted it. That is safe while this
// validator and the faulty ones have less than a third of the stake. A lock from this node's disk is never released.
func (c *Core) tryReleaseReturnedLock() bool {
	if !c.lockReturned || c.canJustifyLock() || !c.isLockOutvoted() {
		return false
	}

	if c.validRound == c.lockedRound {
		c.validBlock, c.validRound = nil, types.NoRound
	}
	c.lockedBlock, c.lockedRound = types.Hash{}, types.NoRound
	c.lockReturned = false
	return true
}

// canJustifyLock reports whether this node has all that the others need to vote for the locked block.
func (c *Core) canJustifyLock() bool {
	b := c.findBlock(c.lockedBlock)
	return b != nil && b.status == valid && c.getOrCreateRound(c.lockedRound).prevotes.quorumFor(c.lockedBlock)
}

// isLockOutvoted reports whether other validators with at least a third of the stake have prevoted another block after
// the round of the lock. A quorum that had decided the locked block would include one of them, which would be faulty.
func (c *Core) isLockOutvoted() bool {
	for number, r := range c.rounds {
		if number <= c.lockedRound {
			continue
		}

		for _, b := range r.prevotes.blocks {
			if b.block.IsZero() || b.block == c.lockedBlock {
				continue
			}

			others := b.stake
			if voters := r.prevotes.bitmapFor(b.block); voters.Has(c.selfIndex) {
				others -= c.validators.At(c.selfIndex).Stake
			}
			if !c.validators.IsQuorum(c.validators.Total() - others) {
				return true
			}
		}
	}
	return false
}
