package staking

import (
	"fmt"
	"slices"

	"github.com/posnet/posnet/node/types"
)

// maxExits limits the unbondings of a delegation, and so the size of its entry. Those of one epoch count
// as one.
const maxExits = 7

func reject(field, format string, args ...any) error {
	return &types.FieldError{Field: field, Reason: fmt.Sprintf(format, args...)}
}

func unknownValidator(key types.PublicKey) error {
	return reject("validator", "is %s, which is not a validator of this network", key.Short())
}

// CheckUndelegate checks an undelegation, except for its amount.
func (s *State) CheckUndelegate(owner, validator types.PublicKey) error {
	switch v := s.find(validator); {
	case v == nil:
		return unknownValidator(validator)
	case owner == validator:
		return reject("sender", "is validator %s itself: change its own bond with its stake in the manifest", v.name)
	case v.status() == Removed:
		return reject("validator", "is %s, which was removed: it returns its delegations from height %d",
			v.name, s.returnHeight(v))
	case v.Pool.isWiped():
		return reject("validator", "is %s, whose pool was slashed to zero: its shares are worth nothing", v.name)
	}

	return nil
}

// CheckDelegate checks a delegation, except for its amount.
func (s *State) CheckDelegate(owner, validator types.PublicKey) error {
	if err := s.CheckUndelegate(owner, validator); err != nil {
		return err
	}
	if v := s.find(validator); v.status() != Active {
		return reject("validator", "is %s, which is %s: delegate to an active validator", v.name, v.status())
	}

	return nil
}

// Delegate adds tokens that enter the pool at the end of the epoch. The caller takes them from the owner.
func (b *Block) Delegate(owner, validator types.PublicKey, amount uint64) error {
	if err := b.CheckDelegate(owner, validator); err != nil {
		return err
	}

	v := b.find(validator)
	if room := b.room(v); amount > room {
		return reject("amount", "is %d: %s accepts at most %d more, because staking.maxDelegationPercent limits "+
			"delegations to %d%% of its own bond", amount, v.name, room, b.params.MaxDelegationPercent)
	}
	if err := v.checkDeposit("amount", amount); err != nil {
		return err
	}

	b.addDeposit(pair{validator, owner}, amount, ReasonDelegate)
	return nil
}

// room returns how many more tokens can be delegated to a validator.
func (s *State) room(v *validator) uint64 {
	own := s.describe(v, v.key)
	delegated := v.Pool.Tokens + v.Pending - own.Tokens - own.Pending

	limit := mulDiv(wide(own.available()), wide(s.params.MaxDelegationPercent), wide(100))
	if !limit.IsUint64() {
		return types.MaxAmount
	}

	return limit.Uint64() - min(limit.Uint64(), delegated)
}

func (v *validator) checkDeposit(field string, amount uint64) error {
	switch {
	case v.Pool.isWiped():
		return reject(field, "cannot be bonded: the pool of %s was slashed to zero, so use another validator", v.name)
	case v.Pool.issue(amount).Sign() == 0:
		return reject(field, "adds %d, which is less than one share of the pool of %s: add more", amount, v.name)
	case !v.Pool.accepts(v.Pending + amount):
		return reject(field, "adds %d, for which the pool of %s has too few shares left: add less", amount, v.name)
	}

	return nil
}

func (b *Block) addDeposit(key pair, amount uint64, reason Reason) {
	d := b.settleDeposit(key)
	b.emitChange(key, EventDeposit, reason, amount)
	b.setDeposit(key, d, d.deposit+amount)
}

// setDeposit changes the deposit of this epoch in the delegation, the batch and the validator.
func (b *Block) setDeposit(key pair, d delegation, amount uint64) {
	at := batchKey{key.Validator, b.EpochEnd()}
	sum := b.batches.get(at)
	sum.Deposits = sum.Deposits - d.deposit + amount
	b.putBatch(at, sum)

	v := b.find(key.Validator)
	v.Pending = v.Pending - d.deposit + amount

	d.deposit = amount
	d.depositEpoch = at.Epoch
	b.putDelegation(key, d)
}

// Undelegate takes back an amount, or all of a delegation.
func (b *Block) Undelegate(owner, validator types.PublicKey, amount uint64, all bool) error {
	if err := b.CheckUndelegate(owner, validator); err != nil {
		return err
	}

	v := b.find(validator)
	held := b.describe(v, owner)
	switch {
	case held.staying.isZero() && held.Pending == 0:
		return reject("validator", "is %s, with which the sender has no tokens left to undelegate", v.name)
	case all:
		return b.takeBack(pair{validator, owner}, held.Pending, held.staying, ReasonUndelegate)
	case amount == 0 || amount > held.available():
		return reject("amount", "is %d: the sender has %d with %s", amount, held.available(), v.name)
	}

	pending, shares := held.split(v.Pool, amount)
	return b.takeBack(pair{validator, owner}, pending, shares, ReasonUndelegate)
}

// split takes an available amount from the pending deposit first, and the rest from the shares.
func (d Delegation) split(p pool, amount uint64) (pending uint64, shares Shares) {
	switch {
	case amount == d.available():
		return d.Pending, d.staying // leaves no shares that are worth less than a token
	case amount <= d.Pending:
		return amount, Shares{}
	}

	return d.Pending, p.cost(amount - d.Pending)
}

// takeBack refunds pending tokens at once, because they have never voted. The shares leave the pool at
// the end of the epoch.
func (b *Block) takeBack(key pair, pending uint64, shares Shares, reason Reason) error {
	if !shares.isZero() {
		if err := b.addExit(key, shares, reason); err != nil {
			return err
		}
	}

	b.cancelDeposit(key, pending, reason)
	return nil
}

// cancelDeposit refunds up to an amount of a pending deposit.
func (b *Block) cancelDeposit(key pair, amount uint64, reason Reason) {
	d := b.settleDeposit(key)
	if amount = min(amount, d.deposit); amount > 0 {
		b.emitChange(key, EventRefund, reason, amount)
		b.setDeposit(key, d, d.deposit-amount)
		b.credit(key.Owner, amount)
	}
}

func (b *Block) addExit(key pair, shares Shares, reason Reason) error {
	at := batchKey{key.Validator, b.EpochEnd()}

	exits := slices.Clone(b.delegations.get(key).exits)
	if len(exits) == 0 || exits[len(exits)-1].Epoch != at.Epoch {
		exits = append(exits, exit{Epoch: at.Epoch})
	}
	if len(exits) > maxExits {
		return reject("validator", "is %s, with which the account has the maximum of %d unbondings: wait until height %d",
			b.find(key.Validator).name, maxExits, b.payoutHeight(batchKey{key.Validator, exits[0].Epoch}))
	}

	newest := &exits[len(exits)-1]
	newest.Shares = newest.Shares.plus(shares)

	d := b.settleDeposit(key)
	b.emitChange(key, EventExit, reason, b.find(key.Validator).Pool.value(shares))
	d.shares = d.shares.minus(shares)
	d.exits = exits
	b.putDelegation(key, d)

	sum := b.batches.get(at)
	sum.Exits = sum.Exits.plus(shares)
	b.putBatch(at, sum)
	return nil
}
