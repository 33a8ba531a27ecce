// Package transition describes what the consensus core did in one step, and why. The driver only records it: unlike
// an action, a transition asks for nothing.
package transition

import "github.com/posnet/posnet/node/types"

// Transition is one change of the core's state in a round of its current height.
type Transition struct {
	Kind  Kind
	Round uint32
	Block types.Hash // see the kinds
	Cause Cause      // of Prevoted and Precommitted

	LockedRound int64 // of RoundStarted; types.NoRound without a lock
}

// Kind is the kind of a Transition. A node that may not sign has the same ones as a validator.
type Kind uint8

// The kinds.
const (
	RoundStarted      Kind = iota + 1 // Block is the locked one
	Prevoted                          // for Block, or for nil
	Precommitted                      // likewise
	PrecommitTimedOut                 // the round ends by its last timeout
	ProposalRefused                   // the header of Block contradicts the draw or the validator set
)

// Cause is why the core has voted as it has.
type Cause uint8

// The causes. All but the first lead to a vote for nil.
const (
	ValidBlock   Cause = iota + 1
	Timeout            // of the propose step or the prevote step
	NoQuorumLeft       // the prevotes of the others leave no quorum for a block
	Disconnected       // the proposer is not connected
	Passed             // the proposer has passed, or is in a later round
	InvalidBlock
	Locked    // on another block
	Suspended // the node may sign only now that the step is over
)
