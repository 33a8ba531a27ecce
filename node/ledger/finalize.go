package ledger

import (
	"fmt"

	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// StateDelta contains the changes of one block. It is created by Finalize and committed at
// most once, to the state it was created on.
type StateDelta struct {
	execution      *BlockExecution
	seed           lottery.Seed
	nextValidators *types.ValidatorSet // of height+2 of the block
	expired        []unsignedID
}

// Finalize applies the changes of a block that do not come from records. It derives the next seed
// from the VRF output, and updates the schedule of validators and guests. It pays the block reward
// unless the supply would exceed types.MaxAmount.
//
// The error means that the block is invalid: the winner is not in the draw, the proposer is
// neither the winner nor its host, or the reading of a winning guest or the signers record is missing.
func (e *BlockExecution) Finalize(out lottery.Output) (*StateDelta, error) {
	if err := e.checkUsable(); err != nil {
		return nil, err
	}
	if err := e.checkWinner(); err != nil {
		return nil, err
	}
	if e.staking != nil {
		if err := e.finishStaking(); err != nil {
			return nil, err
		}
	}

	d := &StateDelta{execution: e, seed: lottery.NextSeed(e.state.seed, e.height, out), nextValidators: e.state.nextValidators}
	if e.changedValidators != nil {
		set, err := types.NewValidatorSet(e.changedValidators)
		if err != nil {
			return nil, fmt.Errorf("the block at height %d results in an invalid validator set: %w", e.height, err)
		}
		d.nextValidators = set
		e.emitWeights(set)
	}
	e.finalized = true
	d.expired = e.expiredIDs()
	e.deleteLeavingGuests()
	if reward := e.reward(); reward > 0 && e.staking == nil {
		e.minted += reward
		e.mutableAccount(types.KeyedAccount(e.winner)).Balance += reward
	}
	return d, nil
}

// reward returns the block reward, or 0 if no more tokens can be minted for it.
func (e *BlockExecution) reward() uint64 {
	if reward := e.state.params.BlockReward; reward <= types.MaxAmount-e.minted {
		return reward
	}

	return 0
}

// checkWinner checks the winner and the proposer.
func (e *BlockExecution) checkWinner() error {
	p, ok := e.state.participant(e.winner)
	switch {
	case !ok:
		return fmt.Errorf("the winner %s of the block at height %d is not in the draw", e.winner.Short(), e.height)
	case e.proposer != p.Host:
		return fmt.Errorf("the block at height %d was proposed by %s: for winner %s the proposer must be %s", e.height, e.proposer.Short(), e.winner.Short(), p.Host.Short())
	case p.Guest && !e.hasWinnerReading:
		return fmt.Errorf("the block at height %d was won by guest %s but does not contain its reading", e.height, e.winner.Short())
	}
	return nil
}

// deleteLeavingGuests deletes the guests that are drawn in this block for the last time.
func (e *BlockExecution) deleteLeavingGuests() {
	for session := range e.state.leavingGuests {
		g, _ := e.Guest(session)
		e.guests[session] = guestChange{Guest: g, removed: true}
	}
}

// Height returns the height of the block.
func (d *StateDelta) Height() uint64 { return d.execution.height }

// AccountBefore returns the state of an account before the block. ok is false if the block
// did not access the account.
func (d *StateDelta) AccountBefore(a types.Account) (before AccountState, ok bool) {
	i, ok := d.execution.accountIndex[a]
	if !ok {
		return AccountState{}, false
	}
	return d.execution.changedAccounts[i].before, true
}

// Commit applies the delta and returns the changed entries. It panics if the delta belongs to
// another state or height, which is a bug of the caller.
func (s *State) Commit(d *StateDelta) []Change {
	e := d.execution
	if e.state != s || e.height != s.height+1 {
		panic(fmt.Sprintf("ledger: delta of height %d does not belong to this state of height %d", e.height, s.height))
	}
	c := newChangeBuffer(3 + len(e.changedAccounts) + len(e.addedUnsigned) + len(d.expired) + len(e.guests))
	s.height, s.seed, s.minted, s.rate = e.height, d.seed, e.minted, e.rate
	c.addMeta(s)
	if e.staking != nil {
		s.commitStaking(c, e.staking.State)
	}
	s.commitValidators(c, d.nextValidators)
	s.commitAccounts(c, e.changedAccounts)
	s.commitUnsigned(c, d.expired, e.addedUnsigned)
	s.commitGuests(c, e)
	s.trie.apply(c.changes)
	return c.changes
}

func (s *State) commitAccounts(c *changeBuffer, list []accountChange) {
	for _, a := range list {
		if a.after == a.before {
			continue
		}
		c.addAccount(a.account, a.after)
		if a.after == (AccountState{}) {
			delete(s.accounts, a.account)
			continue
		}
		s.accounts[a.account] = a.after
	}
}

// commitValidators advances the validator schedule by one height.
func (s *State) commitValidators(c *changeBuffer, newest *types.ValidatorSet) {
	if s.validators.Hash() != s.nextValidators.Hash() {
		c.addValidators(validatorsSubkey, s.nextValidators)
	}
	if newest.Hash() != s.nextValidators.Hash() {
		c.addValidators(nextValidatorsSubkey, newest)
	}
	s.validators, s.nextValidators = s.nextValidators, newest
}

// commitGuests commits the changed guests, sorted by session key.
func (s *State) commitGuests(c *changeBuffer, e *BlockExecution) {
	s.guestTotals = e.guestTotals
	clear(s.leavingGuests)
	for _, session := range sortedKeys(e.guests) {
		g := e.guests[session]
		g.Nonce = 0 // stored in its account
		_, known := s.guests[session]
		if g.removed && !known {
			continue
		}
		c.addGuest(session, g.Guest, g.removed)
		if g.removed {
			delete(s.guests, session)
			continue
		}
		s.guests[session] = g.Guest
		if g.EligibleUntil != 0 {
			s.leavingGuests[session] = struct{}{}
		}
	}
}
