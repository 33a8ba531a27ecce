package ledger

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/genesis"
	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// Staking returns the pools and delegations, or nil on a network without staking. The result is immutable:
// it can be read concurrently, also after later commits. Its type is internal to posnet and can change.
func (s *State) Staking() *staking.State { return s.staking }

// NeedsBlocks reports whether staking has scheduled something for a later height: a deposit, a payout,
// the end of a jail term, or a validator that joins or leaves. Rewards alone need no further block.
func (s *State) NeedsBlocks() bool {
	if s.staking == nil {
		return false
	}
	if s.staking.NeedsBlocks() {
		return true
	}

	return s.validators != s.nextValidators &&
		!slices.EqualFunc(s.validators.List(), s.nextValidators.List(), s.staking.SameMember)
}

// CheckSupply verifies that no token was lost or created by mistake, and that all staked tokens have an owner:
//
//	genesis + minted - burned = balances + pools + pending + unbonding
//
// It visits every account and delegation.
func (s *State) CheckSupply() error {
	if s.staking != nil {
		if err := s.staking.Check(); err != nil {
			return err
		}
	}

	return s.checkTotals()
}

func (s *State) checkTotals() error {
	_, balances := s.Supply()
	if s.staking == nil {
		if balances != s.minted {
			return fmt.Errorf("the balances add up to %d, but the supply is %d", balances, s.minted)
		}
		return nil
	}

	if t := s.staking.Totals(); balances+t.Bonded+t.Pending+t.Unbonding+t.Burned != s.minted {
		return fmt.Errorf("%d tokens were created, but %d are in balances, %d bonded, %d pending, %d unbonding and %d burned",
			s.minted, balances, t.Bonded, t.Pending, t.Unbonding, t.Burned)
	}

	return nil
}

// AccountsWithStake is like Accounts, but the balances include the bonded, pending and unbonding tokens of
// their owners.
func (s *State) AccountsWithStake() []genesis.Account {
	if s.staking == nil {
		return s.Accounts()
	}

	accounts := maps.Clone(s.accounts)
	for owner, tokens := range s.staking.Holdings() {
		if tokens > 0 {
			a := accounts[types.KeyedAccount(owner)]
			a.Balance += tokens
			accounts[types.KeyedAccount(owner)] = a
		}
	}

	return sortedAccounts(accounts)
}

// commitStaking must run before the validator sets advance.
func (s *State) commitStaking(c *changeBuffer, next *staking.State) {
	c.changes = append(c.changes, next.Changes(s.staking)...)
	s.staking = next

	if s.lastValidators.Hash() != s.validators.Hash() {
		c.addValidators(lastValidatorsSubkey, s.validators)
	}
	s.lastValidators = s.validators
}

// loadStaking completes a state whose entries are loaded.
func (s *State) loadStaking(loader *staking.Loader) (err error) {
	if s.staking, err = loader.Finish(s.height); err != nil {
		return err
	}
	if s.lastValidators == nil || !slices.Equal(s.staking.Voters(), s.nextValidators.List()) {
		return errors.New("a validator set is missing or does not match the pools")
	}

	return nil
}
