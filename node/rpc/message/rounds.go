package message

import "github.com/posnet/posnet/node/types"

// Rounds is the response of op rounds: how the validators agreed on one height, as one node saw it by its own clock.
// It is no part of the chain, and other nodes may have seen something else.
//
// All fields that end in Ms, except LimitMs, are milliseconds since Start. A message that arrived before this node
// began the height has a negative time.
type Rounds struct {
	Height uint64      `json:"height"`
	Node   string      `json:"node"` // the name of this node
	State  RoundsState `json:"state"`
	// Step is what this node waits for, as in Status. Only the height above the head has it. It is "decided"
	// while the node lacks the decided block, or the space to store it.
	Step string `json:"step,omitempty"`
	// Resumed is set if this node restarted during the height. It has forgotten what arrived before, except for its own
	// votes and those that justify its lock. These have the time of the restart.
	Resumed bool `json:"resumed,omitempty"`

	Start      Timestamp `json:"start,omitzero"` // when this node began the first round; absent without rounds
	DurationMs float64   `json:"durationMs"`     // until this node knew the decision, or until now

	TotalStake  uint64           `json:"totalStake"`  // 0 without validators
	QuorumStake uint64           `json:"quorumStake"` // the least that is more than two thirds
	Validators  []RoundValidator `json:"validators"`  // by descending stake; empty if the node has no record

	// Rounds is in ascending order. A height with many rounds keeps its first and its newest ones, so the numbers can
	// have a gap. The list is empty while the network is idle, and if the node has no record.
	Rounds []Round `json:"rounds"`
}

// RoundsState says how much a node knows of the rounds of a height. Later releases can add states.
type RoundsState string

// The states of Rounds.
const (
	RoundsInProgress RoundsState = "inProgress" // the height is not decided
	RoundsDecided    RoundsState = "decided"    // this node saw a quorum of precommits
	RoundsFetched    RoundsState = "fetched"    // it got the block from a peer, and saw only a part of the rounds, or none
	RoundsForgotten  RoundsState = "forgotten"  // the height is too old, or from before the node's start
)

// RoundValidator is a validator of the height.
type RoundValidator struct {
	Name    string          `json:"name"`
	Key     types.PublicKey `json:"key"`
	Stake   uint64          `json:"stake"`
	Offline bool            `json:"offline,omitempty"` // not connected to this node now; only in a height in progress
}

// Round is one attempt to agree on a block.
type Round struct {
	Round    uint32          `json:"round"`
	Proposer string          `json:"proposer"`       // the name of the validator that was drawn, or of the guest's host
	Guest    types.PublicKey `json:"guest,omitzero"` // the session of the guest that was drawn

	Outcome RoundOutcome `json:"outcome"`
	Reason  RoundReason  `json:"reason,omitempty"` // of a failed round
	Step    string       `json:"step,omitempty"`   // "prevote" or "precommit", for the reasons that concern votes
	Detail  string       `json:"detail,omitempty"` // why this node found the proposed block invalid, in English
	Message string       `json:"message"`          // the outcome and its reason as one English sentence

	// Skipped is set if this node never was in the round. StartMs and EndMs are then the time at which it passed it.
	Skipped bool    `json:"skipped,omitempty"`
	StartMs float64 `json:"startMs"`
	EndMs   float64 `json:"endMs"`             // of a round in progress: now
	LimitMs float64 `json:"limitMs,omitempty"` // how long after StartMs this node would wait for the proposal

	Lock       *RoundLock      `json:"lock,omitempty"`   // of this node, when the round began
	Proposals  []RoundProposal `json:"proposals"`        // two only if both are verified
	PassMs     *float64        `json:"passMs,omitempty"` // when the proposer reported that it has no block
	Prevotes   RoundVotes      `json:"prevotes"`
	Precommits RoundVotes      `json:"precommits"`
	Timeouts   []RoundTimeout  `json:"timeouts"` // of this node

	// Unrecorded names the validators that were so far ahead that this node dropped some of their messages.
	// One that the round lacks may have arrived.
	Unrecorded []string `json:"unrecorded,omitempty"`
}

// RoundOutcome says how a round has ended. Later releases can add outcomes.
type RoundOutcome string

// The outcomes of a Round.
const (
	RoundInProgress RoundOutcome = "inProgress"
	RoundCommitted  RoundOutcome = "committed"
	RoundFailed     RoundOutcome = "failed"
	RoundAbandoned  RoundOutcome = "abandoned" // an earlier round had decided the height already
)

// RoundReason says why a round failed. Later releases can add reasons: show Round.Message for an unknown one.
type RoundReason string

// The reasons of a failed Round.
const (
	RoundNotConnected RoundReason = "notConnected" // the proposer was not connected to this node
	RoundNoProposal   RoundReason = "noProposal"   // it was connected, but no proposal has arrived
	RoundPassed       RoundReason = "passed"       // it had no block, for example because its builder rule was false
	RoundLateProposal RoundReason = "lateProposal" // the proposal arrived after this node had stopped waiting
	RoundUnchecked    RoundReason = "unchecked"    // it arrived in time, but this node could not check it within the limit
	RoundInvalidBlock RoundReason = "invalidBlock" // see Round.Detail
	RoundTwoProposals RoundReason = "twoProposals" // the proposer has signed two
	RoundLocked       RoundReason = "locked"       // this node was locked on another block
	RoundTooFewVotes  RoundReason = "tooFewVotes"  // the votes of Round.Step are no quorum, even together
	RoundSplitVotes   RoundReason = "splitVotes"   // they are, but not those for one block
	RoundLateVotes    RoundReason = "lateVotes"    // those for a block are, but this node had stopped waiting
	RoundMissed       RoundReason = "missed"       // this node saw too little to know, because it was behind or restarted
)

// RoundLock is the block that a validator has precommitted last. It prevotes no other one without a newer quorum.
type RoundLock struct {
	Round uint32     `json:"round"`
	Block types.Hash `json:"block"`
}

// RoundProposal is a proposal of the round's proposer.
type RoundProposal struct {
	AtMs  float64    `json:"atMs"`
	Block types.Hash `json:"block"`
	// ValidRound is set if the block is proposed again. It is the earlier round in which it had a quorum of prevotes.
	ValidRound *uint32 `json:"validRound,omitempty"`
	Relayed    bool    `json:"relayed,omitempty"`    // see RoundVote
	Unverified bool    `json:"unverified,omitempty"` // see RoundVote
}

// RoundVotes are the prevotes or the precommits of a round, including those that arrived after its end.
type RoundVotes struct {
	Votes []RoundVote `json:"votes"` // by time; a validator has two only if both are verified

	Stake      uint64     `json:"stake"`          // of all validators that voted
	NilStake   uint64     `json:"nilStake"`       // of the votes for nil
	Block      types.Hash `json:"block,omitzero"` // with the most stake; absent if all votes are for nil
	BlockStake uint64     `json:"blockStake"`     // of the votes for Block
	// QuorumMs is when the votes for Block, or else those for nil, reached Rounds.QuorumStake.
	QuorumMs *float64 `json:"quorumMs,omitempty"`

	NilReason NilReason `json:"nilReason,omitempty"` // why this node voted nil
}

// RoundVote is a vote, and when it arrived. That of this node has the time of its signature.
type RoundVote struct {
	Validator string     `json:"validator"` // the name
	AtMs      float64    `json:"atMs"`
	Block     types.Hash `json:"block,omitzero"` // absent: nil, a vote for no block
	// Relayed is set if the message came from another node than its signer. AtMs is then the time of its verification.
	Relayed bool `json:"relayed,omitempty"`
	// Unverified is set if the message came over its signer's connection, and this node had no need to check the signature.
	Unverified bool `json:"unverified,omitempty"`
}

// NilReason says why a validator voted for no block. Later releases can add reasons.
type NilReason string

// The reasons for a vote for nil.
const (
	NilTimeout      NilReason = "timeout"      // the proposal, or a quorum of prevotes for it, did not come in time
	NilOthers       NilReason = "others"       // the prevotes of the others left no quorum for a block
	NilNotConnected NilReason = "notConnected" // the proposer was not connected
	NilPassed       NilReason = "passed"       // the proposer had no block, or was in a later round
	NilUnchecked    NilReason = "unchecked"    // no peer sent the records of the block
	NilInvalidBlock NilReason = "invalidBlock"
	NilLocked       NilReason = "locked"    // on another block
	NilSuspended    NilReason = "suspended" // double-sign protection allowed the vote only after its step
)

// RoundTimeout is a timer of this node that has ended a step.
type RoundTimeout struct {
	Step string  `json:"step"` // "propose", "prevote" or "precommit"
	AtMs float64 `json:"atMs"`
}
