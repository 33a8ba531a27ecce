package ledger

import (
	"errors"

	"github.com/posnet/posnet/node/types"
)

// MaxNonceGap limits how far a nonce may be ahead of the signer's account, and so how many
// records one signer can have in the pool.
const MaxNonceGap = 10_000

// CheckRecord checks a record before it enters the pool, whether its signature is verified or
// not. It checks the network's rules, the nonce or id, and the limits for guests. It does
// not check what other pending records can change, such as balances: see Apply.
//
// clock is the node's time, which t of an unsigned record is compared with, because the
// newest block can be days old. The error is a *types.FieldError.
func (s *State) CheckRecord(r *types.Record, clock types.Time) error {
	if err := s.checkFeatures(r); err != nil {
		return err
	}
	if r.IsSystem() {
		return forbid("type", "is %s: only the proposer of a block adds such a record", r.Type)
	}

	e := BlockExecution{state: s, height: s.height + 1, guestTotals: s.guestTotals, minted: s.minted, rate: unsignedRate{time: s.NextTime(clock)}} // read-only
	key, signed := r.Signer(s.authority)
	if err := e.checkPendingReplay(r); err != nil {
		return err
	}
	switch r.Type {
	case types.Transfer:
		return e.checkTransfer(r)
	case types.Reading:
		if _, guest := s.guests[key]; guest && signed {
			return guestReadingError()
		}
	case types.StakeChange:
		return s.checkValidatorKeys(r)
	case types.Entry:
		return e.checkEntry(r)
	case types.Delegate, types.Undelegate, types.Unjail:
		return s.checkStakingRecord(r, key)
	}
	return nil
}

// checkPendingReplay is checkReplay for a record that may wait in the pool until it is valid.
func (e *BlockExecution) checkPendingReplay(r *types.Record) error {
	key, signed := r.Signer(e.state.authority)
	if !signed {
		err := e.checkUnsigned(r)
		if errors.Is(err, errFutureTime) {
			return reject("t", "is %s: it is more than %v ahead of this node's clock", r.Time, UnsignedMaxLead)
		}
		return err
	}

	switch next := e.Account(types.KeyedAccount(key)).Nonce; {
	case r.Nonce < next:
		return checkNonce(key, r.Nonce, next)
	case r.Nonce-next > MaxNonceGap:
		return reject("nonce", "is %d: the next nonce of %s is %d, and the pool accepts nonces up to %d ahead",
			r.Nonce, key.Short(), next, MaxNonceGap)
	}
	return nil
}
