package consensus

import "github.com/posnet/posnet/node/types"

// Each validator waits for its own minimum block interval before it begins a height. The intervals differ while an edit
// rolls out. Suppose that one of four validators waits 5 s, and the others 1 s. These three decide without it, and each
// block restarts its interval, so it would never vote. It therefore stops waiting once a third of the stake has begun.
// That includes a correct validator, so faulty ones cannot speed up the chain.

func (c *Core) onTimeoutBlockInterval() {
	if c.step == StepBlockInterval {
		c.step = StepIdle
	}
}

// tryEndBlockInterval follows the validators whose intervals have ended.
func (c *Core) tryEndBlockInterval() bool {
	if c.height == 0 || c.step != StepBlockInterval || !c.hasThirdBegun() {
		return false
	}

	c.step = StepIdle
	return true
}

// hasThirdBegun reports whether validators with a third of the stake have signed a message of this height. Announcements
// count, because they are all that the proposer receives before its turn times out.
func (c *Core) hasThirdBegun() bool {
	var stake uint64
	for i, round := range c.highestRounds {
		if round != types.NoRound || c.candidates[i] != nil {
			stake += c.validators.At(i).Stake
		}
	}

	return c.mayLead(stake)
}

// noteWaiting records whether a validator has yet to vote, by its own status of this height.
func (c *Core) noteWaiting(validator types.PublicKey, s *RoundStatus) {
	if i, isValidator := c.validators.Find(validator); isValidator {
		c.isWaiting[i] = s.Round == 0 && !s.Prevotes.Has(i)
	}
}

// MayAwaitInterval reports whether a longer block interval can explain why a validator has not voted at this height.
// That is so if it reports no vote of its own, and too few validators have begun for it to follow them.
func (c *Core) MayAwaitInterval(validator types.PublicKey) bool {
	if c.height <= 1 { // the first block has no interval
		return false
	}

	i, isValidator := c.validators.Find(validator)
	return isValidator && c.isWaiting[i] && !c.hasThirdBegun()
}
