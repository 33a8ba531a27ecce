package consensus

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/node/types"
)

// Action is an instruction for the driver: one of the types in this file.
type Action any

// Sign requests a message of this node: persist it (synced), sign it, broadcast it, and return it as a
// MessageReceived. It is emitted once per height, round and type of message, and for votes also per kind.
//
// A candidate and a pass cannot conflict with another message, so they need not be persisted.
type Sign struct {
	Message types.SignedMessage // without a signature
	Lock    *Lock               // only for a precommit for a block
	// To is the only peer that needs the message, or zero if all do. A driver may broadcast it anyway.
	To types.PublicKey
}

// Lock is the data that a validator needs after a restart to propose a precommitted block again.
// Without it, a network that lost power could be locked on a block that no validator has.
//
// The driver persists it with the block's records in the same synced write as the precommit, and
// replaces it only with a later lock. After a restart it returns the lock with the precommit, in
// NewHeight.Restored.
type Lock struct {
	Proposal *types.Proposal
	Prevotes []*types.Vote // a quorum for the block in one round
}

// BroadcastRoundStatus requests sending the status to all peers.
type BroadcastRoundStatus struct{ Status RoundStatus }

// SendTo requests sending a message to one peer if it is connected. The message is a
// *types.Proposal, *types.Vote, *types.Candidate or *types.Pass, all already signed, or a
// RoundStatus.
type SendTo struct {
	To      types.PublicKey
	Message any
}

// SetTimer requests a TimerFired after a delay. It replaces the timer of the same kind. The
// replaced timer may still fire.
type SetTimer struct {
	Timer Timer
	After time.Duration
}

// BuildBlock requests a block for a round in which this node is the proposer. The response is
// BlockBuilt. The header must have this height, round and winner, this node as the proposer, and
// the hash of the validator set.
type BuildBlock struct {
	Height uint64
	Round  uint32
	Winner types.PublicKey // this validator, or a guest it hosts
}

// CheckBlock requests the validation of a proposed block: fetch missing records, check the header,
// and execute the block. The response is BlockChecked, unless the height ends first. A block is
// requested at most once per round.
type CheckBlock struct {
	Proposal *types.Proposal // any proposal of the block; its valid round is only a claim
	// HasQuorum is set if the core has a quorum of prevotes for the block. Honest validators have
	// then accepted its time, so the driver does not compare it with its own clock.
	HasQuorum bool
}

// Decide reports that the block of the certificate is final. The driver must fetch it if it is
// missing, commit it, and send the next NewHeight. Until then the core only helps peers, and emits
// CheckBlock if the proposal of that block arrives.
type Decide struct{ Certificate types.Certificate }

// PeerAhead reports that a peer is at a greater height. The driver must fetch the blocks up to
// Height-1. It is emitted for each status of the peer until NewHeight.
type PeerAhead struct {
	From   types.PublicKey
	Height uint64
}

// ReportEvidence reports equivocation. It is emitted once per validator, round and kind.
type ReportEvidence struct{ Evidence types.Evidence }

// Timer identifies a timer.
type Timer struct {
	Kind     TimerKind
	Height   uint64
	Sequence uint32 // the round, or a counter for GossipTimer
}

// TimerKind is the purpose of a timer.
type TimerKind uint8

// The timer kinds. At most one timer of each kind is pending.
const (
	BlockIntervalTimer   TimerKind   = iota // end of the minimum block interval
	AnnounceTimer                           // announce the node's own candidate block
	ScheduleRestartTimer                    // repeat the proposer schedule
	ProposeTimer                            // timeoutPropose of the paper
	PrevoteTimer                            // timeoutPrevote
	PrecommitTimer                          // timeoutPrecommit
	GossipTimer                             // broadcast the round status if necessary
	NumTimerKinds        = int(iota)        // number of timer kinds
)

// String returns the name of the kind.
func (k TimerKind) String() string {
	names := [NumTimerKinds]string{"interval", "announce", "restart", "propose", "prevote", "precommit", "gossip"}
	if int(k) < len(names) {
		return names[k]
	}
	return fmt.Sprintf("timer kind %d", uint8(k))
}
