package ledger

import (
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// Events returns what the block did to validators and delegations, in order. Their type is internal to posnet
// and can change.
func (d *StateDelta) Events() []staking.Event { return d.execution.events }

// emitMembership adds the event of a stake record that adds or removes a validator, without staking.
func (e *BlockExecution) emitMembership(kind staking.EventKind, reason staking.Reason, r *types.Record) {
	event := staking.Event{Kind: kind, Reason: reason, Validator: r.Validator, Name: r.Name, Amount: r.Stake}
	e.events = append(e.events, event)
}

// emitWeights adds one event for all differences between the newest validator set and its successor.
func (e *BlockExecution) emitWeights(next *types.ValidatorSet) {
	changes := staking.WeightChanges(e.state.nextValidators, next)
	if len(changes) == 0 {
		return
	}

	reason := staking.ReasonValidators
	if e.staking != nil && e.staking.EpochEnd() != e.state.staking.EpochEnd() {
		reason = staking.ReasonEpoch
	}

	event := staking.Event{Kind: staking.EventWeights, Reason: reason, Due: e.height + quorum.WeightDelay, Weights: changes}
	e.events = append(e.events, event)
}
