package consensus

import "github.com/posnet/posnet/node/types"

// A transition describes what the core did in one step, and why. The driver only records it: unlike an action, it asks for
// nothing.

// Transition is one change of the core's state in a round of its current height.
type Transition struct {
	Kind  TransitionKind
	Round uint32
	Block types.Hash      // see the kinds
	Cause TransitionCause // of Prevoted and Precommitted

	LockedRound int64 // of RoundStarted; types.NoRound without a lock
}

// TransitionKind is the kind of a Transition. A node that may not sign has the same ones as a validator.
type TransitionKind uint8

// The kinds.
const (
	RoundStarted      TransitionKind = iota + 1 // Block is the locked one
	Prevoted                                    // for Block, or for nil
	Precommitted                                // likewise
	PrecommitTimedOut                           // the round ends by its last timeout
	ProposalRefused                             // the header of Block contradicts the draw or the validator set
)

// TransitionCause is why the core has voted as it has.
type TransitionCause uint8

// The causes. All but the first lead to a vote for nil.
const (
	ValidBlock   TransitionCause = iota + 1
	Timeout                      // of the propose step or the prevote step
	NoQuorumLeft                 // the prevotes of the others leave no quorum for a block
	Disconnected                 // the proposer is not connected
	Passed                       // the proposer has passed, or is in a later round
	InvalidBlock
	Locked    // on another block
	Suspended // the node may sign only now that the step is over
)
