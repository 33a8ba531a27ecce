package staking

import (
	"cmp"
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// These limit the delegations that a block settles without a record, and so its work. The others wait for
// the next blocks.
const (
	maxPayoutsVersion2 = 100
	// A block cannot add more, so tiny delegations cannot build up a backlog from epoch to epoch.
	maxPayouts = types.MaxBlockRecords
)

// takeDeposit removes tokens from the batch and returns their shares. Here and in takeExit, a part is
// the difference between the batch before and after. The parts thus add up to exactly what was booked.
func (b *batch) takeDeposit(tokens uint64) Shares {
	b.Deposits -= tokens
	if b.Refused {
		return Shares{}
	}

	before := toShares(b.DepositRate.issue(b.Deposits + tokens))
	return before.minus(toShares(b.DepositRate.issue(b.Deposits)))
}

// takeExit removes shares from the batch and returns their tokens.
func (b *batch) takeExit(shares Shares) uint64 {
	before := b.unbonding()
	b.Exits = b.Exits.minus(shares)
	return before - b.unbonding()
}

// unbonding returns the tokens of the exits, after the end of the epoch.
func (b *batch) unbonding() uint64 { return b.ExitRate.value(b.Exits) }

// settleDeposit exchanges a deposit of a past epoch for its shares or its refund, and returns the delegation.
func (b *Block) settleDeposit(key pair) delegation {
	d := b.delegations.get(key)
	if d.deposit == 0 || !b.hasEnded(d.depositEpoch) {
		return d
	}

	at := batchKey{key.Validator, d.depositEpoch}
	sum := b.batches.get(at)
	d.shares = d.shares.plus(sum.takeDeposit(d.deposit))
	b.putBatch(at, sum)

	if sum.Refused {
		b.find(key.Validator).Pending -= d.deposit
		b.credit(key.Owner, d.deposit)
		b.emitChange(key, EventRefund, ReasonRefused, d.deposit)
	} else {
		b.emitChange(key, EventBond, ReasonEpoch, d.deposit)
	}

	d.deposit = 0
	b.putDelegation(key, d)
	return d
}

// settle settles the deposit and pays the exits of a delegation as far as they are due, and returns it.
func (b *Block) settle(key pair) delegation {
	d := b.delegations.get(key)
	if d.deposit > 0 && b.depositHeight(batchKey{key.Validator, d.depositEpoch}) <= b.height {
		d = b.settleDeposit(key)
	}

	for len(d.exits) > 0 {
		at := batchKey{key.Validator, d.exits[0].Epoch}
		if b.payoutHeight(at) > b.height {
			break
		}

		sum := b.batches.get(at)
		tokens := sum.takeExit(d.exits[0].Shares)
		b.putBatch(at, sum)

		b.find(key.Validator).Unbonding -= tokens
		b.credit(key.Owner, tokens)
		b.emitChange(key, EventPayout, ReasonUnbonded, tokens)

		d.exits = d.exits[1:]
		b.putDelegation(key, d)
	}

	return d
}

// dissolve pays all of a delegation, whose exits must be due.
func (b *Block) dissolve(key pair) {
	d := b.settle(key)
	v := b.find(key.Validator)

	if !d.shares.isZero() {
		tokens := v.Pool.withdraw(d.shares)
		b.credit(key.Owner, tokens)
		b.emitChange(key, EventPayout, ReasonRemoval, tokens)
	}
	b.putDelegation(key, delegation{})

	if key == v.ownBond() {
		v.Configured = 0
	}
}

// payDue dissolves the pools of removed validators, and then works off the queues.
func (b *Block) payDue() {
	budget := maxPayoutsVersion2
	if b.Confirms() {
		budget = maxPayouts
	}

	for i := range b.validators {
		v := &b.validators[i]
		for ; budget > 0 && v.ReturnAt != 0 && v.ReturnAt <= b.height; budget-- {
			key, found := b.firstDelegation(v)
			if !found {
				break
			}
			b.dissolve(key)
		}
	}

	for ; budget > 0; budget-- {
		key, due := b.nextSettlement()
		if due > b.height {
			break
		}
		b.settle(key)
	}

	b.validators = slices.DeleteFunc(b.validators, func(v validator) bool { return v.BannedAt == 0 && b.isGone(&v) })
}

func (s *State) firstDelegation(v *validator) (first pair, found bool) {
	for key := range s.delegations.from(pair{Validator: v.key}) {
		first = key
		break
	}

	return first, first.Validator == v.key
}

// isGone reports whether a validator is removed and has returned everything.
func (s *State) isGone(v *validator) bool {
	if v.status() != Removed {
		return false
	}

	_, found := s.firstDelegation(v)
	return !found
}

// nextSettlement returns the delegation to settle next, and when it is due. In version 3 due exits come first,
// because a deposit has its weight and its rewards before it is settled. Version 2 takes the oldest task.
func (s *State) nextSettlement() (key pair, due uint64) {
	deposit, depositDue := s.deposits.first(s.depositHeight)
	exit, exitDue := s.exits.first(s.payoutHeight)

	isOlder := cmp.Or(cmp.Compare(exitDue, depositDue), comparePairs(exit, deposit)) < 0
	if isOlder || s.Confirms() && exitDue <= s.height {
		return exit, exitDue
	}

	return deposit, depositDue
}

// firstExitEpoch returns 0 without exits.
func (d delegation) firstExitEpoch() uint64 {
	if len(d.exits) == 0 {
		return 0
	}

	return d.exits[0].Epoch
}

// putDelegation stores or deletes a delegation, and updates its places in the queues.
func (s *State) putDelegation(key pair, d delegation) {
	if d.deposit == 0 {
		d.depositEpoch = 0
	}

	old := s.delegations.get(key)
	s.deposits.move(key, old.depositEpoch, d.depositEpoch)
	s.exits.move(key, old.firstExitEpoch(), d.firstExitEpoch())

	if d.isEmpty() {
		s.delegations.delete(key)
	} else {
		s.delegations.set(key, d)
	}
}

func (s *State) putBatch(key batchKey, b batch) {
	if b.isEmpty() {
		s.batches.delete(key)
	} else {
		s.batches.set(key, b)
	}
}

// Holdings returns what each account would get if all bonded, pending and unbonding tokens were paid now.
// It visits every delegation.
func (s *State) Holdings() map[types.PublicKey]uint64 {
	paid := map[types.PublicKey]uint64{}
	b := s.Begin(func(account types.PublicKey, tokens uint64) { paid[account] += tokens })
	b.isDryRun = true

	for key, d := range s.delegations.all() {
		b.cancelDeposit(key, d.deposit, ReasonUndelegate)
	}

	b.endEpoch()

	// All epochs up to the open one have ended long before this height.
	b.height = max(s.height, s.EpochEnd()) + 1 + quorum.WeightDelay + s.params.UnbondingBlocks
	b.openEpoch = b.epochOf(b.height)
	for key := range s.delegations.all() {
		b.dissolve(key)
	}

	return paid
}
