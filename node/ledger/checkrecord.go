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
	if err := ignoreNotYetValid(r, e.checkReplay(r)); err != nil {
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

// ignoreNotYetValid returns nil for the error of a record that may wait in the pool until it
// is valid.
func ignoreNotYetValid(r *types.Record, err error) error {
	if err == nil {
		return nil
	}

	var gap *NonceGapError
	switch {
	case errors.Is(err, errFutureTime):
		return reject("t", "is %s: it is more than %v ahead of this node's clock", r.Time, UnsignedMaxLead)
	case !errors.As(err, &gap):
		return err
	}
	if gap.Nonce-gap.Next <= MaxNonceGap {
		return nil
	}
	return reject("nonce", "is %d: the next nonce of %s is %d, and the pool accepts nonces up to %d ahead", gap.Nonce, gap.Signer.Short(), gap.Next, MaxNonceGap)
}
