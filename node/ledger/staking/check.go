package staking

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/posnet/posnet/node/types"
)

// account names a number that must be the sum of its parts.
type account struct {
	what      string
	validator types.PublicKey
	epoch     uint64 // 0 for a number of the validator
}

// books does double-entry bookkeeping in integers that cannot overflow, because entries may be corrupt.
type books struct {
	balances map[account]*big.Int
	order    []account
}

func (b *books) addPart(a account, n *big.Int) {
	if b.balances[a] == nil {
		b.balances[a] = new(big.Int)
		b.order = append(b.order, a)
	}

	b.balances[a].Add(b.balances[a], n)
}

func (b *books) addTotal(a account, n *big.Int) { b.addPart(a, n.Neg(n)) }

// Check verifies that each share and each token of a batch has exactly one owner. It visits every delegation.
func (s *State) Check() error {
	if s.burned > types.MaxAmount || s.height > types.MaxHeight || len(s.Voters()) == 0 {
		return errors.New("no validator votes, or the height or the burned amount is out of range")
	}

	if s.Confirms() && !s.isConfirmable() {
		return errors.New("the open epoch, or a granted weight or a height of a validator, is missing or out of range")
	}

	b := &books{balances: map[account]*big.Int{}}
	for i := range s.validators {
		v := &s.validators[i]
		if !s.isInRange(v) {
			return fmt.Errorf("validator %s has a value out of range", v.key.Short())
		}

		b.addTotal(account{"shares", v.key, 0}, v.Pool.Shares.int())
		b.addTotal(account{"pending tokens", v.key, 0}, wide(v.Pending))
		b.addTotal(account{"unbonding tokens", v.key, 0}, wide(v.Unbonding))
	}

	for at, sum := range s.batches.all() {
		if !s.bookBatch(b, at, sum) {
			return fmt.Errorf("the batch of validator %s in epoch %d is invalid", at.Validator.Short(), at.Epoch)
		}
	}

	for key, d := range s.delegations.all() {
		b.addPart(account{"shares", key.Validator, 0}, d.shares.int())
		b.addPart(account{"deposits", key.Validator, d.depositEpoch}, wide(d.deposit))

		for i, e := range d.exits {
			if e.Shares.isZero() || i > 0 && e.Epoch <= d.exits[i-1].Epoch {
				return fmt.Errorf("the exits of %s are empty or out of order", key.Owner.Short())
			}
			b.addPart(account{"exits", key.Validator, e.Epoch}, e.Shares.int())
		}
	}

	return b.check()
}

func (b *books) check() error {
	for _, a := range b.order {
		if rest := b.balances[a]; rest.Sign() != 0 {
			return fmt.Errorf("the %s of validator %s differ from the claims on them by %s", a.what, a.validator.Short(), rest)
		}
	}

	return nil
}

func (s *State) isInRange(v *validator) bool {
	absences := new(big.Int).SetBytes([]byte(v.window.absences))
	ownerless := v.Pool.Shares.isZero() && (v.Pool.Tokens > 0 || v.status() != Removed)

	return !ownerless && v.CommissionPercent <= 100 && v.Carry < 100 &&
		max(v.Pool.Tokens, v.Pending, v.Unbonding, v.Configured) <= types.MaxAmount &&
		v.window.blocks <= s.params.Downtime.WindowBlocks && uint64(absences.BitLen()) <= v.window.blocks
}

// isConfirmable checks the fields of version 3.
func (s *State) isConfirmable() bool {
	for i := range s.validators {
		v := &s.validators[i]
		paysWhileVoting := v.Granted > 0 && v.ReturnAt != 0 && v.ReturnAt != unscheduled
		if paysWhileVoting || v.Kept || max(v.Granted, v.Weight) > types.MaxAmount ||
			max(v.AbsentSince, v.ProposedAt) > s.height {
			return false
		}
	}

	return s.openEpoch > 0 && s.openEpoch%s.params.EpochBlocks == 0 && s.openEpoch <= s.epochOf(max(1, s.height))
}

// bookBatch reports false for a batch that no block can have made.
func (s *State) bookBatch(b *books, at batchKey, sum batch) bool {
	v := s.find(at.Validator)
	if v == nil || v.ReturnAt != 0 && v.ReturnAt < s.payoutHeight(at) {
		return false
	}
	if end := s.endHeight(at); s.hasEnded(at.Epoch) && (at.Epoch == 0 || end < at.Epoch || end > s.height) {
		return false
	}

	b.addTotal(account{"deposits", v.key, at.Epoch}, wide(sum.Deposits))
	b.addTotal(account{"exits", v.key, at.Epoch}, sum.Exits.int())

	switch {
	case !s.hasEnded(at.Epoch):
		b.addPart(account{"pending tokens", v.key, 0}, wide(sum.Deposits))
		b.addPart(account{"shares", v.key, 0}, sum.Exits.int())
		return at.Epoch == s.EpochEnd() && sum.endedAt == 0
	case sum.Exits.int().Cmp(sum.ExitRate.Shares.int()) > 0:
		return false
	case sum.Refused:
		b.addPart(account{"pending tokens", v.key, 0}, wide(sum.Deposits))
	case sum.DepositRate.isWiped():
		return false
	default:
		b.addPart(account{"shares", v.key, 0}, sum.DepositRate.issue(sum.Deposits))
	}

	b.addPart(account{"unbonding tokens", v.key, 0}, wide(sum.unbonding()))
	return true
}
