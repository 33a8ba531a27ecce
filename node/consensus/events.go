package consensus

import (
	"time"

	"github.com/posnet/posnet/node/types"
)

// Event is an input of the core: one of the types in this file.
type Event any

// NewHeight starts a height: initially, after each commit, and after block sync. It resets the
// state of the previous height, including CandidateReady. Buffered messages of this height are
// processed.
type NewHeight struct {
	Height     uint64
	Validators *types.ValidatorSet // of this height
	Schedule   ProposerSchedule    // proposers of this height
	StartDelay time.Duration       // remaining minimum block interval, or 0
	// Restored is set for the first height after a restart. It contains the double-sign state of
	// this height. These messages are processed before any action is emitted.
	Restored []types.SignedMessage
	// FollowThird lets exactly a third of the stake lead this node to a later round, instead of more than
	// a third. Then it follows every validator that a quorum needs. Skipping rounds cannot affect safety.
	FollowThird bool
}

// ProposerSchedule is the result of the draw of one height. Rounds can be drawn on demand, because
// the core needs only few of them. Results must not change.
type ProposerSchedule interface {
	// Len returns the number of participants, which is at least 1.
	Len() int
	// At returns the slot at an index from 0 to Len-1. Round r has the slot r mod Len.
	At(index int) Slot
}

// Slot contains the winner and the proposer of a round.
type Slot struct {
	Winner   types.PublicKey // a validator, or a guest's session key
	Proposer types.PublicKey // the winner, or the host of a guest
}

// TimerFired reports that a timer has expired. Late, duplicate and replaced timers have no effect.
type TimerFired struct{ Timer Timer }

// MessageReceived contains a verified message of a peer or this node. A proposal must have passed
// ValidateBasic, which types.DecodeProposal calls.
type MessageReceived struct{ Message types.Verified }

// RoundStatusReceived contains the status of a peer. It is not signed: From is the authenticated
// peer of the connection.
type RoundStatusReceived struct {
	From   types.PublicKey
	Status RoundStatus
}

// BlockChecked is the response to CheckBlock. A valid block remains valid. An invalid block is checked
// again if it is proposed in a later round or has a quorum. Its records may have been missing, or its
// time in the future.
type BlockChecked struct {
	Block types.Hash
	Valid bool
}

// BlockBuilt is the response to BuildBlock for the same height and round. If Block is nil, there is
// no candidate block and the core passes. A late response is ignored.
type BlockBuilt struct {
	Height    uint64
	Round     uint32
	Block     *types.Header
	RecordIDs []types.Hash // in block order
}

// CandidateReady reports whether this node has a candidate block for the current height. The driver
// sends it after each change. It is false after NewHeight.
type CandidateReady struct{ Ready bool }

// PeerConnectionChanged reports that a validator connected or disconnected. Validators are
// initially considered connected. The state is kept across heights.
type PeerConnectionChanged struct {
	Validator types.PublicKey
	Connected bool
}

// AwaitProposers makes round 0 wait for a slow proposer: for LockstepTimeout longer, and even if it is disconnected.
// So the speed of the nodes does not decide who wins. It replaces the previous event, and is kept across heights.
type AwaitProposers struct {
	UpToHeight uint64
	Except     []types.PublicKey
}

// VotingAllowed reports whether this node may sign messages, which is initially the case. If the
// double-sign state is uncertain, the driver sends false before the first NewHeight. The core then
// follows without signing. After true, it signs at the current height, so true must follow the
// NewHeight of the first safe height. The state is kept across heights.
type VotingAllowed struct{ Allowed bool }
