package consensus

import "github.com/posnet/posnet/node/types"

// Status describes the state of a core for status displays.
type Status struct {
	Height      uint64 // 0 before the first NewHeight
	Round       uint32
	Step        Step
	Proposer    types.PublicKey // of the round
	Locked      types.Hash      // zero without a lock
	LockedRound int64           // types.NoRound without a lock
	ValidRound  int64           // types.NoRound without a valid block
	// Withholding lists the validators that announced a candidate at this height but proposed
	// nothing in any of their rounds.
	Withholding []types.PublicKey
}

// Step is a step of the protocol.
type Step uint8

// The steps of a height. Only propose, prevote and precommit are in the paper.
const (
	StepBlockInterval   Step = iota // waiting for the end of the minimum block interval
	StepIdle                        // waiting for a candidate; nothing is signed
	StepScheduleRestart             // waiting before the proposer schedule is repeated
	StepPropose                     // waiting for a proposal
	StepPrevote                     // waiting for prevotes
	StepPrecommit                   // waiting for precommits
	StepDecided                     // waiting for the next height
)

// String returns the name, which is also used in the client API.
func (s Step) String() string {
	names := [...]string{"wait", "idle", "pause", "propose", "prevote", "precommit", "decided"}
	if int(s) < len(names) {
		return names[s]
	}
	return "unknown"
}

// HasAnswered reports whether the core has the vote of a validator that its step waits for, or one of a later round.
func (c *Core) HasAnswered(validator types.PublicKey) bool {
	r := c.rounds[c.round]
	if r == nil {
		return false
	}
	i, isValidator := c.validators.Find(validator)
	if !isValidator {
		return false
	}

	votes := r.prevotes.bitmap()
	if c.step == StepPrecommit {
		votes = r.precommits.bitmap()
	}
	return votes.Has(i) || c.highestRounds[i] > c.round
}
