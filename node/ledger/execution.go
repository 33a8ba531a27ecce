package ledger

import (
	"errors"
	"fmt"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// BlockExecution executes the next block of a state. It collects changes and never modifies
// the state. It is not safe for concurrent use, and becomes invalid when the state commits
// another block.
type BlockExecution struct {
	state     *State
	height    uint64
	winner    types.PublicKey
	proposer  types.PublicKey
	finalized bool

	minted          uint64
	accountIndex    map[types.Account]int // indexes in changedAccounts
	changedAccounts []accountChange       // in the order of first change
	rate            unsignedRate
	unsigned        map[unsignedID]struct{}
	addedUnsigned   []unsignedID // keys of unsigned, in record order

	changedValidators []types.Validator // sorted by key; nil without stake changes
	guests            map[types.PublicKey]guestChange
	guestTotals       guestTotals
	hasWinnerReading  bool // the winner is a guest and its reading was applied

	staking *stakingExecution // nil without staking
	events  []staking.Event   // complete after Finalize
}

type accountChange struct {
	account       types.Account
	before, after AccountState
}

type guestChange struct {
	Guest
	removed bool
}

// NewExecution starts the execution of the next block. proposer is the winner itself, or the
// host if the winner is a guest.
func (s *State) NewExecution(height uint64, time types.Time, winner, proposer types.PublicKey) *BlockExecution {
	e := &BlockExecution{
		state:        s,
		height:       height,
		winner:       winner,
		proposer:     proposer,
		minted:       s.minted,
		accountIndex: map[types.Account]int{},
		rate:         s.rate.at(time),
		unsigned:     map[unsignedID]struct{}{},
		guests:       map[types.PublicKey]guestChange{},
		guestTotals:  s.guestTotals,
	}
	if s.staking != nil {
		e.staking = &stakingExecution{Block: s.staking.Begin(e.credit)}
	}

	return e
}

// errFinalized means that a BlockExecution was used after Finalize.
var errFinalized = errors.New("ledger: the block execution is already finalized")

// Apply applies a record. On an error nothing changes. The error is a *types.FieldError for an
// invalid record, or an ErrNotYetValid.
func (e *BlockExecution) Apply(rec types.VerifiedRecord) error {
	r := rec.Record()
	if err := e.checkUsable(); err != nil {
		return err
	}
	if err := e.state.checkFeatures(r); err != nil {
		return err
	}
	if r.IsSystem() {
		return e.applySystemRecord(r)
	}
	if err := e.checkReplay(r); err != nil {
		return err
	}
	switch r.Type {
	case types.Transfer:
		return e.applyTransfer(r)
	case types.Reading:
		return e.applyReading(r)
	case types.StakeChange:
		return e.applyStakeChange(r)
	case types.Entry:
		return e.applyEntry(r)
	case types.Leave:
		return e.applyLeave(r)
	case types.Delegate, types.Undelegate, types.Unjail:
		return e.applyStakingRecord(r)
	}
	return reject("type", "is %s: it must be transfer, reading, stake, entry or leave", r.Type)
}

// checkUsable fails after Finalize, or if the state has committed another block since NewExecution.
func (e *BlockExecution) checkUsable() error {
	if e.finalized {
		return errFinalized
	}
	if e.height != e.state.height+1 {
		return fmt.Errorf("ledger: cannot execute block %d on the state of height %d: the next block is %d", e.height, e.state.height, e.state.height+1)
	}
	return nil
}

// checkReplay checks that the record was not applied before and has the next nonce.
func (e *BlockExecution) checkReplay(r *types.Record) error {
	key, signed := r.Signer(e.state.authority)
	if signed {
		return checkNonce(key, r.Nonce, e.Account(types.KeyedAccount(key)).Nonce)
	}
	return e.checkUnsigned(r)
}

func checkNonce(key types.PublicKey, nonce, next uint64) error {
	switch {
	case nonce < next:
		return reject("nonce", "is %d, which was already used: the next nonce of %s is %d", nonce, key.Short(), next)
	case nonce > next:
		return &NonceGapError{Signer: key, Nonce: nonce, Next: next}
	}
	return nil
}

// openAccountError advises another network, because changing ledger.openAccounts would delete the chain of this one.
func openAccountError(field string, a types.Account) error {
	const remedy = "use one of those, or a network with ledger.openAccounts: " +
		"on a laptop, stop this network and run posnet up --sample classroom"

	return forbid(field, "is %s, an open account: this network has keyed accounts only (64 hex digits): %s", a, remedy)
}

// markApplied records the nonce or the id as used.
func (e *BlockExecution) markApplied(r *types.Record) {
	if e.staking != nil {
		e.staking.hasRecords = true
	}

	key, signed := r.Signer(e.state.authority)
	if !signed {
		id := e.state.replayID(r)
		e.unsigned[id] = struct{}{}
		e.addedUnsigned = append(e.addedUnsigned, id)
		e.rate.count++
		return
	}
	e.mutableAccount(types.KeyedAccount(key)).Nonce++
}

// Account returns the state of an account after the records applied so far.
func (e *BlockExecution) Account(a types.Account) AccountState {
	if i, ok := e.accountIndex[a]; ok {
		return e.changedAccounts[i].after
	}
	return e.state.accounts[a]
}

// mutableAccount returns an account for modification. The pointer is valid until the next
// call.
func (e *BlockExecution) mutableAccount(a types.Account) *AccountState {
	i, ok := e.accountIndex[a]
	if !ok {
		i = len(e.changedAccounts)
		e.accountIndex[a] = i
		before := e.state.accounts[a]
		e.changedAccounts = append(e.changedAccounts, accountChange{account: a, before: before, after: before})
	}
	return &e.changedAccounts[i].after
}
