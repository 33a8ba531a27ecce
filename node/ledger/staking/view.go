package staking

import "github.com/posnet/posnet/node/types"

// Totals are sums of tokens over all validators.
type Totals struct {
	Bonded    uint64 // in pools
	Pending   uint64 // deposits that wait for the end of the epoch, or for their refund
	Unbonding uint64 // including the pools of removed validators
	Burned    uint64 // since genesis
}

// Totals returns the sums. With all balances, they add up to all tokens that were ever created.
func (s *State) Totals() Totals {
	t := Totals{Burned: s.burned}
	for i := range s.validators {
		v := &s.validators[i]
		t.Pending += v.Pending
		t.Unbonding += v.Unbonding

		if v.status() == Removed {
			t.Unbonding += v.Pool.Tokens
		} else {
			t.Bonded += v.Pool.Tokens
		}
	}

	return t
}

// Validator describes a validator. Amounts are in tokens.
type Validator struct {
	Name   string
	Key    types.PublicKey
	VRFKey types.PublicKey
	Status Status
	Kept   bool // it is not active, but still in the validator set

	Configured        uint64 // the stake that the authority has set; 0 if it is removed
	CommissionPercent uint64
	Maintenance       bool

	Own       uint64 // its part of the pool
	Delegated uint64 // the rest of the pool
	Pending   uint64
	Exiting   uint64 // the part of Own and Delegated that leaves the pool at the end of the epoch
	Weight    uint64 // at Height()+2; 0 outside the validator set
	Rewards   uint64 // including the commission
	Slashed   uint64
	Room      uint64 // how many more tokens Params.MaxDelegationPercent lets others delegate to it

	WantedWeight uint64 // 0 unless it is active; in version 3 it becomes Weight when the signers confirm it

	Signed      uint64     // of Blocks
	Blocks      uint64     // in its downtime window
	JailedUntil uint64     // first height at which it can unjail
	BannedAt    uint64     // height of the block with the evidence
	Evidence    types.Hash // id of that record
}

// Validators returns all validators, sorted by key. Removed ones are listed until they have returned
// their delegations.
func (s *State) Validators() []Validator {
	list := make([]Validator, 0, len(s.validators))
	for i := range s.validators {
		if v, ok := s.Validator(s.validators[i].key); ok {
			list = append(list, v)
		}
	}

	return list
}

// Validator returns one of Validators.
func (s *State) Validator(key types.PublicKey) (Validator, bool) {
	v := s.find(key)
	if v == nil || s.isGone(v) {
		return Validator{}, false
	}

	view := Validator{
		Name:              v.name,
		Key:               v.key,
		VRFKey:            v.VRFKey,
		Status:            v.status(),
		Kept:              v.status() != Active && s.votes(v),
		Weight:            s.weight(v),
		WantedWeight:      v.wanted(),
		CommissionPercent: v.CommissionPercent,
		Maintenance:       v.Maintenance,
		Pending:           v.Pending,
		Rewards:           v.Rewards,
		Slashed:           v.Slashed,
		Signed:            v.window.signed(),
		Blocks:            v.window.blocks,
		JailedUntil:       v.JailedUntil,
		BannedAt:          v.BannedAt,
		Evidence:          v.Evidence,
	}
	if v.status() != Removed {
		view.Configured = v.Configured
		view.Own = s.describe(v, v.key).Tokens
		view.Delegated = v.Pool.Tokens - view.Own
		view.Room = s.room(v)
		view.Exiting = v.Pool.value(s.batches.get(batchKey{v.key, s.EpochEnd()}).Exits)
	}

	return view, true
}

// Delegation describes what an account has with a validator.
type Delegation struct {
	Validator types.PublicKey
	Name      string
	Status    Status
	Shares    Shares
	Tokens    uint64 // value of the shares
	Pending   uint64 // enters the pool at the end of the epoch
	Exiting   uint64 // the part of Tokens that leaves the pool then
	Unbonding []Unbonding

	staying Shares // the shares that are not exiting
}

// Unbonding is tokens that have left a pool. Rounding can add one to the payout.
type Unbonding struct {
	Amount uint64
	Due    uint64 // first height at which it can be paid
}

// available returns the tokens that the owner can take back.
func (d Delegation) available() uint64 { return d.Tokens - d.Exiting + d.Pending }

// Delegations returns the delegations of an account, sorted by the key of the validator.
func (s *State) Delegations(owner types.PublicKey) []Delegation {
	var list []Delegation
	for i := range s.validators {
		v := &s.validators[i]
		if s.delegations.get(pair{v.key, owner}).isEmpty() {
			continue
		}

		d := s.describe(v, owner)
		if v.status() == Removed && !d.Shares.isZero() {
			d.Unbonding = append(d.Unbonding, Unbonding{Amount: d.Tokens, Due: s.returnHeight(v)})
			d.Shares = Shares{}
			d.Tokens = 0
			d.Exiting = 0
		}
		list = append(list, d)
	}

	return list
}

// describe values a delegation. The rules use the same numbers that users see.
func (s *State) describe(v *validator, owner types.PublicKey) Delegation {
	d := s.delegations.get(pair{v.key, owner})
	view := Delegation{Validator: v.key, Name: v.name, Status: v.status(), Pending: d.deposit, staying: d.shares}

	if d.deposit > 0 && s.hasEnded(d.depositEpoch) {
		if sum := s.batches.get(batchKey{v.key, d.depositEpoch}); !sum.Refused {
			view.staying = d.shares.plus(sum.takeDeposit(d.deposit))
			view.Pending = 0
		}
	}

	view.Shares = view.staying
	for _, e := range d.exits {
		if s.hasEnded(e.Epoch) {
			at := batchKey{v.key, e.Epoch}
			amount := s.batches.get(at).ExitRate.value(e.Shares)
			view.Unbonding = append(view.Unbonding, Unbonding{Amount: amount, Due: s.payoutHeight(at)})
		} else {
			view.Shares = view.Shares.plus(e.Shares)
		}
	}

	view.Tokens = v.Pool.value(view.Shares)
	view.Exiting = view.Tokens - v.Pool.value(view.staying)
	return view
}
