package staking

import (
	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// Configure applies a stake record, whose name and keys the caller has checked. Only the difference to
// the last configured stake moves tokens, so a repeated record never undoes a slash.
//
// It returns the tokens that the caller must mint, at most mintable. A validator that it adds can be drawn
// from the height eligibleFrom.
func (b *Block) Configure(r *types.Record, mintable, eligibleFrom uint64) (minted uint64, err error) {
	if r.Stake == 0 {
		return 0, b.remove(r.Validator)
	}

	v := b.find(r.Validator)
	isNew := v == nil
	if isNew {
		v = &validator{key: r.Validator, name: r.Name}
		if !b.Confirms() {
			v.VotesFrom = b.height + 1 + quorum.WeightDelay
		}
	}

	joins := isNew || v.status() == Removed
	if joins && v.Granted > 0 && (r.Name != v.name || r.VRFKey != v.VRFKey) {
		return 0, reject("validator", "is %s, which has not left the set yet: keep its name and VRF key, or wait",
			v.name)
	}

	minted = r.Stake - min(r.Stake, v.Configured)
	if err := v.checkBond(joins, minted, mintable); err != nil {
		return 0, err
	}
	if r.Stake < v.Configured {
		if err := b.lowerBond(v, v.Configured-r.Stake); err != nil {
			return 0, err
		}
	}

	if isNew {
		v = b.insert(*v)
	}

	if joins {
		b.admit(v, r, isNew, eligibleFrom)
		b.join(v, minted)
	} else if minted > 0 {
		b.addDeposit(v.ownBond(), minted, ReasonStake)
	}
	b.applySettings(v, r)

	return minted, nil
}

// admit gives a new or removed validator the identity and the commission of a stake record.
func (b *Block) admit(v *validator, r *types.Record, isNew bool, eligibleFrom uint64) {
	v.name = r.Name
	v.VRFKey = r.VRFKey
	v.CommissionPercent = r.CommissionPercent
	v.Maintenance = false
	if v.Granted == 0 {
		v.EligibleFrom = eligibleFrom
	}

	reason := ReasonResumed
	if isNew {
		reason = ReasonNew
	}
	b.emit(v, Event{Kind: EventJoin, Reason: reason, Amount: r.Stake, Percent: r.CommissionPercent})
}

func (b *Block) applySettings(v *validator, r *types.Record) {
	if r.CommissionPercent != v.CommissionPercent {
		b.emit(v, Event{Kind: EventCommission, Reason: ReasonStake, Percent: r.CommissionPercent})
	}

	switch {
	case r.Maintenance && !v.Maintenance:
		b.emit(v, Event{Kind: EventMaintenance, Reason: ReasonStarted})
	case !r.Maintenance && v.Maintenance:
		b.emit(v, Event{Kind: EventMaintenance, Reason: ReasonEnded})
	}

	v.Configured = r.Stake
	v.CommissionPercent = r.CommissionPercent
	v.Maintenance = r.Maintenance
}

func (v *validator) checkBond(joins bool, added, mintable uint64) error {
	switch {
	case !joins && added == 0:
		return nil
	case v.BannedAt != 0:
		return reject("validator", "is %s, which is banned for double signing: replace it with a new validator", v.name)
	case added > mintable:
		return reject("stake", "adds %d tokens: only %d more can exist", added, mintable)
	case added > 0 || v.Pool.isWiped():
		return v.checkDeposit("stake", added)
	}

	return nil
}

// join bonds tokens without waiting for the epoch, because a member of the set needs a weight. A removed
// validator resumes its pool, with all that it has not returned yet.
func (b *Block) join(v *validator, bond uint64) {
	if bond > 0 {
		b.emitChange(v.ownBond(), EventDeposit, ReasonStake, bond)
		b.emitChange(v.ownBond(), EventBond, ReasonStake, bond)
	}

	d := b.delegations.get(v.ownBond())
	d.shares = d.shares.plus(v.Pool.deposit(bond))
	b.putDelegation(v.ownBond(), d)

	v.activate()
}

// lowerBond unbonds a part of the own bond. After a slash, that may be smaller than the amount. The
// validator keeps the shares of one token, so that the rewards in its pool always have an owner.
func (b *Block) lowerBond(v *validator, amount uint64) error {
	own := b.describe(v, v.key)
	if own.available() <= 1 {
		return nil
	}

	pending, shares := own.split(v.Pool, min(amount, own.available()-1))
	if !shares.isZero() && v.Pool.value(own.staying.minus(shares)) == 0 {
		shares = own.staying.minus(v.Pool.cost(1))
	}

	return b.takeBack(v.ownBond(), pending, shares, ReasonStake)
}

// remove takes a validator out of the set. Its whole pool unbonds, like an exit of this epoch.
func (b *Block) remove(key types.PublicKey) error {
	v := b.find(key)
	switch {
	case v == nil || v.status() == Removed:
		return unknownValidator(key)
	case b.Confirms() && !b.hasSuccessor(v):
		return reject("stake", "is 0: %q is the last validator that is active, so add another one first", v.name)
	case !b.Confirms() && b.isLast(v):
		return reject("stake", "is 0: %q is the last validator that votes, so add another one first", v.name)
	}

	v.ReturnAt = unscheduled
	if !b.Confirms() {
		v.ReturnAt = b.returnHeight(v)
	}

	v.JailedUntil = 0
	v.Kept = false

	b.emit(v, Event{Kind: EventRemoval, Reason: ReasonStake})
	return nil
}
