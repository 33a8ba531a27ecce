package consensus

import "github.com/posnet/posnet/node/types"

// tryPrevote is lines 22 to 33.
func (c *Core) tryPrevote() bool {
	if c.step != StepPropose {
		return false
	}
	r := c.currentRound()
	if r.signed.prevote || r.signed.precommit {
		c.step = StepPrevote
		return true
	}
	cause, ok := c.choosePrevote(r)
	switch {
	case !ok:
		return false
	case cause == ValidBlock:
		c.prevote(r.proposal.Block(), cause)
	default:
		c.prevote(types.Hash{}, cause)
	}
	return true
}

// choosePrevote returns ValidBlock to prevote the proposed block, or the cause of a prevote for nil. ok is false if
// this is not known yet.
func (c *Core) choosePrevote(r *round) (cause TransitionCause, ok bool) {
	p := r.proposal
	switch {
	case r.prevotes.quorumFor(types.Hash{}):
		return NoQuorumLeft, true
	case p == nil:
		return c.noProposalExpected(r)
	case p.ValidRound >= 0 && !c.getOrCreateRound(p.ValidRound).prevotes.quorumFor(p.Block()):
		c.requestPOL(r)
		return 0, false // line 28: wait for the prevotes of the valid round
	case c.lockedRound > p.ValidRound && c.lockedBlock != p.Block():
		return Locked, true // lines 23 and 29
	}
	switch c.checkBlock(c.findBlock(p.Block())) {
	case valid:
		return ValidBlock, true
	case invalid:
		return InvalidBlock, true
	}
	return 0, false
}

// requestPOL requests the prevotes that justify a repeated proposal from the proposer. If it does
// not respond, the next status broadcast requests them from all peers.
func (c *Core) requestPOL(r *round) {
	if p := r.proposal; !r.polRequested && p.Validator != c.self {
		r.polRequested = true
		c.emit(SendTo{To: p.Validator, Message: c.RoundStatus()})
	}
}

// noProposalExpected reports whether the proposer passed, is disconnected, or is in a later round.
func (c *Core) noProposalExpected(r *round) (cause TransitionCause, ok bool) {
	proposer := c.slotAt(r.number).Proposer
	i, isValidator := c.validators.Find(proposer)
	hasLeft := isValidator && c.highestRounds[i] > r.number
	if hasLeft || r.pass != nil {
		return Passed, true
	}

	return Disconnected, proposer != c.self && c.disconnected[proposer] && !c.awaitsProposer()
}

// checkBlock returns the validation status of a block and requests the validation if necessary. b
// can be nil.
func (c *Core) checkBlock(b *proposedBlock) blockStatus {
	if b == nil {
		return unchecked
	}
	again := b.status == invalid && b.checkedInRound < c.round
	if b.status == unchecked || again {
		b.status, b.checkedInRound = checking, c.round
		c.emit(CheckBlock{Proposal: b.proposal, HasQuorum: c.hasPrevoteQuorum(b.hash)})
	}
	return b.status
}

// hasPrevoteQuorum reports whether a quorum prevoted a block in any stored round.
func (c *Core) hasPrevoteQuorum(block types.Hash) bool {
	for _, r := range c.rounds {
		if r.prevotes.quorumFor(block) {
			return true
		}
	}
	return false
}

func (c *Core) prevote(block types.Hash, cause TransitionCause) {
	c.step, c.gossip.progressed = StepPrevote, true
	own := &c.currentRound().signed
	if own.prevote {
		return
	}

	c.note(Transition{Kind: Prevoted, Round: uint32(c.round), Block: block, Cause: cause})
	if c.maySign() {
		own.prevote = true
		c.emit(Sign{Message: c.newVote(types.Prevote, block)})
	}
}

// onTimeoutPropose is line 57.
func (c *Core) onTimeoutPropose(round int64) {
	if c.step == StepPropose && round == c.round {
		c.noteTimedOutRound()
		c.prevote(types.Hash{}, Timeout)
	}
}

// tryPrecommit is lines 34 to 46. It does not wait for the timeout if no block can get a quorum of
// prevotes any more.
func (c *Core) tryPrecommit() bool {
	if c.step != StepPrevote {
		return false
	}
	r := c.currentRound()
	if r.signed.precommit {
		c.step = StepPrecommit
		return true
	}
	if hash, ok := r.prevotes.quorumBlock(); ok && c.tryLock(hash) {
		return true
	}
	if r.prevotes.quorumFor(types.Hash{}) || r.prevotes.noQuorumPossible() {
		c.precommit(types.Hash{}, NoQuorumLeft)
		return true
	}
	if !r.timerStarted[PrevoteTimer] && c.quorumVotedOrLeft(&r.prevotes) {
		r.timerStarted[PrevoteTimer] = true
		c.setTimer(PrevoteTimer, c.round, c.timeout(c.proposeTimeout/voteTimeoutDivisor))
	}
	return false
}

// tryLock is lines 36 to 43: it locks and precommits a block with a quorum of prevotes in this
// round if the block is valid.
func (c *Core) tryLock(hash types.Hash) bool {
	b := c.findBlock(hash)
	if c.checkBlock(b) != valid {
		return false
	}
	c.lockedBlock, c.lockedRound = hash, c.round
	c.lockReturned = false
	c.validBlock, c.validRound = b, c.round
	c.precommit(hash, ValidBlock)
	return true
}

func (c *Core) precommit(block types.Hash, cause TransitionCause) {
	c.step, c.gossip.progressed = StepPrecommit, true
	own := &c.currentRound().signed
	if own.precommit {
		return
	}

	c.note(Transition{Kind: Precommitted, Round: uint32(c.round), Block: block, Cause: cause})
	if c.maySign() {
		own.precommit = true
		c.emit(Sign{Message: c.newVote(types.Precommit, block), Lock: c.buildLock(block)})
	}
}

func (c *Core) newVote(kind types.VoteKind, block types.Hash) *types.Vote {
	return &types.Vote{Kind: kind, Height: c.height, Round: uint32(c.round), Block: block, Validator: c.self}
}

// buildLock returns the data that must be persisted with a precommit for a block in this round.
func (c *Core) buildLock(hash types.Hash) *Lock {
	b := c.findBlock(hash)
	if b == nil {
		return nil
	}
	return &Lock{Proposal: b.proposal, Prevotes: c.currentRound().prevotes.votesFor(hash)}
}

// onTimeoutPrevote is line 61.
func (c *Core) onTimeoutPrevote(round int64) {
	if c.step == StepPrevote && round == c.round {
		c.noteTimedOutRound()
		c.precommit(types.Hash{}, Timeout)
	}
}

// tryValidBlock is lines 42 and 43 for all rounds: a block with a quorum of prevotes in any round
// can be proposed again. The paper considers the current round only, but rounds can end here before
// all prevotes arrive.
func (c *Core) tryValidBlock() bool {
	if !c.heightInProgress() {
		return false
	}
	if b := c.findBlock(c.polBlock); c.polRound > c.validRound && c.checkBlock(b) == valid {
		c.validBlock, c.validRound = b, c.polRound
		return true
	}
	// After a restart, only the lock is known. The block was valid when it was locked.
	if b := c.findBlock(c.lockedBlock); c.lockedRound > c.validRound && b != nil {
		c.validBlock, c.validRound = b, c.lockedRound
		return true
	}
	return false
}

// onVotingAllowed signs missing votes of the current round: nil for steps that have passed, and the
// locked block.
func (c *Core) onVotingAllowed(e VotingAllowed) {
	c.voting = e.Allowed
	if !c.maySign() || c.height == 0 {
		return
	}
	switch {
	case c.step == StepPropose && c.isProposer() && !c.buildRequested:
		c.propose()
	case c.step == StepPrevote:
		c.prevote(types.Hash{}, Suspended)
	case c.step == StepPrecommit && c.lockedRound == c.round:
		c.precommit(c.lockedBlock, ValidBlock)
	case c.step == StepPrecommit:
		c.precommit(types.Hash{}, Suspended)
	}
}
