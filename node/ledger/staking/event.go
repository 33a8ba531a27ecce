package staking

import (
	"slices"

	"github.com/posnet/posnet/node/types"
)

// EventKind says what happened. Nodes store the values and send them to clients, so they never change.
type EventKind string

// The kinds of events. Package node/rpc/message documents them, except for the reward, which nodes do not store.
const (
	EventReward EventKind = "reward"

	EventDeposit EventKind = "deposit"
	EventBond    EventKind = "bond"
	EventRefund  EventKind = "refund"
	EventExit    EventKind = "exit"
	EventPayout  EventKind = "payout"

	EventJoin        EventKind = "join"
	EventCommission  EventKind = "commission"
	EventMaintenance EventKind = "maintenance"
	EventRemoval     EventKind = "removal"
	EventWeights     EventKind = "weights"

	EventSlash  EventKind = "slash"
	EventJail   EventKind = "jail"
	EventReturn EventKind = "return"
	EventBan    EventKind = "ban"
)

// Reason says why an event happened. The values never change either.
type Reason string

// The reasons of events.
const (
	ReasonDelegate   Reason = "delegate"
	ReasonUndelegate Reason = "undelegate"
	ReasonStake      Reason = "stake"
	ReasonUnjail     Reason = "unjail"
	ReasonEpoch      Reason = "epoch"
	ReasonRefused    Reason = "refused"
	ReasonUnbonded   Reason = "unbonded"
	ReasonRemoval    Reason = "removal"
	ReasonNew        Reason = "new"
	ReasonResumed    Reason = "resumed"
	ReasonStarted    Reason = "started"
	ReasonEnded      Reason = "ended"
	ReasonValidators Reason = "validators"
	ReasonDowntime   Reason = "downtime"
	ReasonDoubleSign Reason = "doubleSign"
)

// Event is something that a block did to a validator or a delegation. It is no part of the state.
type Event struct {
	Kind      EventKind
	Reason    Reason
	Validator types.PublicKey // zero in an event of weights
	Name      string
	Amount    uint64 // tokens
	Percent   uint64 // of a commission or a slash
	Due       uint64 // the first height at which a jailed validator can return, or at which weights apply
	Offense   uint64 // height of the double signing

	// Each change of a delegation is an event with its owner, and with the delegation before the change.
	Account types.PublicKey
	Before  Position

	Slash   *Slash // of a slash
	Weights []WeightChange
}

// WeightChange is a validator whose weight differs between two consecutive sets. A weight is 0 outside the set.
type WeightChange struct {
	Validator        types.PublicKey
	Name             string
	Previous, Weight uint64
}

// Events returns the events so far, in order. The caller adds that of the weights.
func (b *Block) Events() []Event { return b.events }

func (b *Block) emit(v *validator, e Event) {
	if b.isDryRun {
		return
	}

	e.Validator = v.key
	e.Name = v.name
	b.events = append(b.events, e)
}

// emitChange must precede the change of the delegation.
func (b *Block) emitChange(key pair, kind EventKind, reason Reason, tokens uint64) {
	before := b.Position(key.Owner, key.Validator)
	b.emit(b.find(key.Validator), Event{Kind: kind, Reason: reason, Amount: tokens, Account: key.Owner, Before: before})
}

// WeightChanges compares two validator sets. The result is sorted by key.
func WeightChanges(before, after *types.ValidatorSet) []WeightChange {
	var changes []WeightChange
	for _, v := range after.List() {
		if old, _ := before.ByKey(v.Key); old.Stake != v.Stake {
			changes = append(changes, WeightChange{Validator: v.Key, Name: v.Name, Previous: old.Stake, Weight: v.Stake})
		}
	}
	for _, v := range before.List() {
		if _, stays := after.Find(v.Key); !stays {
			changes = append(changes, WeightChange{Validator: v.Key, Name: v.Name, Previous: v.Stake})
		}
	}

	slices.SortFunc(changes, func(a, b WeightChange) int { return compareKeys(a.Validator, b.Validator) })
	return changes
}
