package message

import "github.com/posnet/posnet/node/types"

// EventKind says what a ChainEvent is about. Later releases can add kinds.
type EventKind string

// The kinds of events of a delegation. They have an account and an amount.
const (
	EventDeposit EventKind = "deposit" // tokens wait for the pool
	EventBond    EventKind = "bond"    // a deposit got its shares of the pool
	EventRefund  EventKind = "refund"  // a deposit returned to the balance
	EventExit    EventKind = "exit"    // shares of this value leave the pool at the end of the epoch, and then unbond
	EventPayout  EventKind = "payout"  // unbonded tokens reached the balance
)

// The kinds of events of validators.
const (
	EventJoin        EventKind = "join"        // with its stake as the amount, and its commission
	EventCommission  EventKind = "commission"  // with the new percentage
	EventMaintenance EventKind = "maintenance" // it has started or ended; a validator joins without
	EventRemoval     EventKind = "removal"     // the authority has removed it
	EventWeights     EventKind = "weights"     // all changes of the validator set by one block
	EventSlash       EventKind = "slash"       // with the burned tokens as the amount
	EventJail        EventKind = "jail"        // until the height Due
	EventReturn      EventKind = "return"      // from jail
	EventBan         EventKind = "ban"         // forever
)

// EventKinds returns all kinds.
func EventKinds() []EventKind {
	return []EventKind{
		EventDeposit, EventBond, EventRefund, EventExit, EventPayout,
		EventJoin, EventCommission, EventMaintenance, EventRemoval, EventWeights,
		EventSlash, EventJail, EventReturn, EventBan,
	}
}

// EventReason says why a ChainEvent happened. Later releases can add reasons.
type EventReason string

// The reasons, with the kinds that have them.
const (
	ReasonDelegate   EventReason = "delegate"   // deposit: from the balance
	ReasonUndelegate EventReason = "undelegate" // refund, exit
	ReasonStake      EventReason = "stake"      // deposit of minted tokens, bond, refund, exit, commission, removal
	ReasonUnjail     EventReason = "unjail"     // return
	ReasonEpoch      EventReason = "epoch"      // bond, weights: an epoch has ended
	ReasonRefused    EventReason = "refused"    // refund: the pool did not accept the deposit
	ReasonUnbonded   EventReason = "unbonded"   // payout of an exit
	ReasonRemoval    EventReason = "removal"    // payout from the pool of a removed validator
	ReasonNew        EventReason = "new"        // join
	ReasonResumed    EventReason = "resumed"    // join of a removed validator that still has its pool
	ReasonStarted    EventReason = "started"    // maintenance
	ReasonEnded      EventReason = "ended"      // maintenance
	ReasonValidators EventReason = "validators" // weights within an epoch, or without staking
	ReasonDowntime   EventReason = "downtime"   // slash, jail
	ReasonDoubleSign EventReason = "doubleSign" // slash, ban
)

// ChainEvent is something that the execution of a block did. It is the same on all nodes, but no hash covers it.
type ChainEvent struct {
	Height uint64      `json:"height"`
	Index  uint32      `json:"index"` // position among all events of the block, from 0
	Time   Timestamp   `json:"time"`  // of the block
	Kind   EventKind   `json:"kind"`
	Reason EventReason `json:"reason"`

	Validator types.PublicKey `json:"validator,omitzero"` // in all kinds but weights
	Name      string          `json:"name,omitempty"`     // of the validator
	Account   types.Account   `json:"account,omitzero"`   // the owner of the delegation
	Amount    uint64          `json:"amount"`             // tokens

	Percent *uint64        `json:"percent,omitempty"` // the commission, or the part that a slash burns
	Due     uint64         `json:"due,omitempty"`     // the first height of new weights, or for a return from jail
	Offense uint64         `json:"offense,omitempty"` // the height of the double signing
	Weights []WeightChange `json:"weights,omitempty"` // sorted by key

	// Loss is the tokens that a slash has cost the account of the filter.
	Loss uint64 `json:"loss,omitempty"`
}

// WeightChange is the change of one validator in an event of weights. A weight is 0 outside the validator set.
type WeightChange struct {
	Validator types.PublicKey `json:"validator"`
	Name      string          `json:"name"`
	Previous  uint64          `json:"previous"`
	Weight    uint64          `json:"weight"`
}

// EventFilter selects the events that match all its fields. The zero value selects all.
type EventFilter struct {
	// Account selects the events of its delegations, and the slashes by which it has lost tokens.
	Account   types.Account `json:"account,omitzero"`
	Validator string        `json:"validator,omitempty"` // a name, or a key in hex
	Kinds     []EventKind   `json:"kinds,omitempty"`
}

// EventQuery is the arguments of op events.
type EventQuery struct {
	EventFilter
	From   uint64 `json:"from,omitempty"`   // the first height; default: where the events of the node begin
	To     uint64 `json:"to,omitempty"`     // the last height; default: the newest block
	Newest bool   `json:"newest,omitempty"` // the newest event first
	Limit  int    `json:"limit,omitempty"`  // 1 to MaxEvents; default: DefaultEvents
	Cursor string `json:"cursor,omitempty"` // Next of the previous page
}

// EventPage is the response of op events.
type EventPage struct {
	Events []ChainEvent `json:"events"` // a page can be shorter than its limit, and even empty
	// Next is the cursor of the next page, which is valid on all nodes of the network. It is empty on the last page.
	Next  string      `json:"next,omitempty"`
	Index IndexStatus `json:"index"` // the heights whose events the node has
}

// BlockEvents is a frame of the topic events. Unless More is set, the subscriber has all matching events up to
// Height, and can resume from Height+1.
type BlockEvents struct {
	Height uint64       `json:"height"`
	Events []ChainEvent `json:"events"`         // of this block, in order; empty if none matches
	More   bool         `json:"more,omitempty"` // the next frame continues this block
	// Hash is that of the block.
	Hash types.Hash `json:"hash,omitzero"`
}
