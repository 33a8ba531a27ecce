package consensus

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// startRound is lines 11 to 21. When all participants had a slot, the schedule is repeated after a
// delay.
func (c *Core) startRound(round int64) {
	c.round, c.buildRequested, c.gossip.progressed = round, false, true
	c.note(Transition{Kind: RoundStarted, Round: uint32(round), Block: c.lockedBlock, LockedRound: c.lockedRound})
	c.pruneRounds()
	if round > 0 && round%int64(c.schedule.Len()) == 0 {
		c.noteWithholding()
		if !c.canSkipRestartDelay() {
			c.enterScheduleRestart()
			return
		}
	}
	c.enterPropose()
}

// noteWithholding records the validators that announced a candidate but proposed nothing during the
// schedule. Announcements do not expire: an honest validator could not renew them, and the chain
// would halt.
func (c *Core) noteWithholding() {
	hadTurn := map[types.PublicKey]bool{} // a new validator is not in the draw yet
	for i := range c.schedule.Len() {
		hadTurn[c.schedule.At(i).Proposer] = true
	}

	c.withholding = nil
	for i := range c.candidates {
		if m := c.candidates[i]; m != nil && !c.proposers.Has(i) && hadTurn[m.Validator] {
			c.withholding = append(c.withholding, m.Validator)
		}
	}
}

// enterScheduleRestart waits before repeating a schedule in which no announced candidate was
// committed. The delay grows if there was not even a valid proposal. Announcing an own new
// candidate ends the delay at other nodes.
func (c *Core) enterScheduleRestart() {
	c.step = StepScheduleRestart
	c.failedSchedules++
	if c.sawValidBlock {
		c.failedSchedules = 1
	}
	c.sawValidBlock = false
	if c.candidateReady && !c.candidateAnnounced && c.maySign() {
		c.announce()
	}
	c.setTimer(ScheduleRestartTimer, c.round, restartDelay(c.failedSchedules))
}

// canSkipRestartDelay reports whether the delay is unnecessary, because there is a new candidate or
// other validators have already started the round.
func (c *Core) canSkipRestartDelay() bool {
	started := c.currentRound().proposal != nil || max(c.ownHighestRound, c.roundReachedByThird(c.round-1)) >= c.round
	if !started && !c.newCandidate {
		return false
	}
	c.newCandidate = false
	return true
}

func (c *Core) tryEndRestartDelay() bool {
	if c.step != StepScheduleRestart || !c.canSkipRestartDelay() {
		return false
	}
	c.enterPropose()
	return true
}

func (c *Core) onTimeoutScheduleRestart() {
	if c.step == StepScheduleRestart {
		c.newCandidate = false
		c.enterPropose()
	}
}

// enterPropose waits for the proposal of the round. If this node has already voted in the round
// before a restart, the step is over.
func (c *Core) enterPropose() {
	c.step = StepPropose
	if own := c.currentRound().signed; own.prevote || own.precommit {
		return
	}

	timeout := c.timeout(c.proposeTimeout)
	if c.awaitsProposer() {
		timeout += LockstepTimeout
	}
	c.setTimer(ProposeTimer, c.round, timeout)

	if c.isProposer() {
		c.propose()
	}
}

// awaitsProposer reports whether AwaitProposers covers the current round.
func (c *Core) awaitsProposer() bool {
	return c.round == 0 && c.height <= c.awaited.UpToHeight && !slices.Contains(c.awaited.Except, c.slotAt(0).Proposer)
}

func (c *Core) isProposer() bool { return c.slotAt(c.round).Proposer == c.self }

// propose is lines 14 to 19: it proposes the valid block again, or requests a new block.
func (c *Core) propose() {
	own := &c.currentRound().signed
	if !c.maySign() || own.proposal || own.pass {
		return
	}
	if c.validBlock == nil {
		c.buildRequested = true
		c.emit(BuildBlock{Height: c.height, Round: uint32(c.round), Winner: c.slotAt(c.round).Winner})
		return
	}
	if c.validRound >= c.round {
		return // already proposed in this round before a restart, with a quorum
	}
	old := c.validBlock.proposal
	c.signProposal(&types.Proposal{
		Height: c.height, Round: uint32(c.round), ValidRound: c.validRound,
		Header: old.Header, RecordIDs: old.RecordIDs, Validator: c.self,
	})
}

func (c *Core) onBlockBuilt(e BlockBuilt) {
	if e.Height != c.height || int64(e.Round) != c.round || c.step != StepPropose || !c.buildRequested {
		return
	}
	c.buildRequested = false
	switch {
	case c.validBlock != nil: // it became valid in the meantime
		c.propose()
	case e.Block == nil:
		c.signPass()
	default:
		p := &types.Proposal{
			Height: e.Height, Round: e.Round, ValidRound: types.NoRound,
			Header: *e.Block, RecordIDs: e.RecordIDs, Validator: c.self,
		}
		if !c.acceptable(p) { // peers would reject it
			c.signPass()
			return
		}
		c.signProposal(p)
	}
}

func (c *Core) signProposal(p *types.Proposal) {
	if c.maySign() {
		c.currentRound().signed.proposal = true
		c.emit(Sign{Message: p})
	}
}

func (c *Core) signPass() {
	if c.maySign() {
		c.currentRound().signed.pass = true
		c.emit(Sign{Message: &types.Pass{Height: c.height, Round: uint32(c.round), Validator: c.self}})
	}
}

// trySkipRound is line 55: if validators with more than a third of the stake are in later rounds,
// at least one of them is honest. After a restart, the node's own messages of later rounds are
// sufficient.
func (c *Core) trySkipRound() bool {
	if !c.heightInProgress() {
		return false
	}
	target := max(c.ownHighestRound, c.roundReachedByThird(c.round))
	if target == c.round {
		return false
	}
	c.startRound(target)
	return true
}

// roundReachedByThird returns the highest round above floor that validators with more than a third
// of the stake have reached, or floor. Line 55 requires messages of the same round. Accepting
// different rounds lets a slow node follow validators that are not in the same round.
func (c *Core) roundReachedByThird(floor int64) int64 {
	for _, round := range c.highestRounds {
		if round > floor && c.mayLead(c.stakeAtOrAbove(round)) {
			floor = round
		}
	}
	return floor
}

// mayLead reports whether this node follows validators with this stake to a later round.
func (c *Core) mayLead(stake uint64) bool {
	return c.validators.ExceedsThird(stake) || c.followThird && !c.validators.IsQuorum(c.validators.Total()-stake)
}

// stakeAtOrAbove returns the stake of the validators that have reached a round.
func (c *Core) stakeAtOrAbove(round int64) (stake uint64) {
	for i, highest := range c.highestRounds {
		if highest >= round {
			stake += c.validators.At(i).Stake
		}
	}
	return stake
}

// quorumVotedOrLeft is the condition for the timeouts of lines 34 and 47. In addition to the votes of the current
// round, it counts the validators in later rounds. One that has lost its disk skips rounds, and may be too small to
// lead the others. A timeout cannot affect safety, and a faulty validator could cause the same one by voting nil.
func (c *Core) quorumVotedOrLeft(votes *voteSet) bool {
	stake := votes.stake
	for i, highest := range c.highestRounds {
		if highest > c.round && len(votes.voters[i].votes) == 0 {
			stake += c.validators.At(i).Stake
		}
	}

	return c.validators.IsQuorum(stake)
}

// tryNextRound is lines 47 and 65. It does not wait for the timeout if no block can get a quorum of
// precommits any more.
func (c *Core) tryNextRound() bool {
	if !c.heightInProgress() || c.step == StepScheduleRestart {
		return false
	}
	r := c.currentRound()
	if r.precommits.quorumFor(types.Hash{}) || r.precommits.noQuorumPossible() {
		c.startRound(c.round + 1)
		return true
	}
	if !r.timerStarted[PrecommitTimer] && c.quorumVotedOrLeft(&r.precommits) {
		r.timerStarted[PrecommitTimer] = true
		c.setTimer(PrecommitTimer, c.round, c.timeout(c.proposeTimeout/voteTimeoutDivisor))
	}
	return false
}

func (c *Core) onTimeoutPrecommit(round int64) {
	if c.heightInProgress() && round == c.round {
		c.noteTimedOutRound()
		c.note(Transition{Kind: PrecommitTimedOut, Round: uint32(round)})
		c.startRound(c.round + 1)
	}
}

// noteTimedOutRound counts the current round as timed out.
func (c *Core) noteTimedOutRound() {
	if c.lastTimedOutRound != c.round {
		c.lastTimedOutRound = c.round
		c.timedOutRounds++
	}
}
