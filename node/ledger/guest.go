package ledger

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/lottery"
	"github.com/posnet/posnet/node/types"
)

// Limits of the draw. The genesis file cannot raise them.
const (
	maxGuests      = lottery.MaxParticipants - types.MaxValidators
	maxGuestWeight = lottery.MaxTotal - types.MaxAmount // total of all guests
)

// Guest returns a guest after the records applied so far. Nonce and BPM are the values for its
// reading in a block that it wins.
func (e *BlockExecution) Guest(session types.PublicKey) (Guest, bool) {
	c, changed := e.guests[session]
	if !changed {
		g, ok := e.state.guests[session]
		c = guestChange{Guest: g, removed: !ok}
	}
	c.Nonce = e.Account(types.KeyedAccount(session)).Nonce
	return c.Guest, !c.removed
}

// applyEntry adds a guest to the draw in two heights, or updates its reading.
func (e *BlockExecution) applyEntry(r *types.Record) error {
	if err := e.checkEntry(r); err != nil {
		return err
	}
	g, known := e.Guest(r.Session)
	if !known {
		g = Guest{Session: r.Session, Host: r.Validator, Balance: r.Amount, EligibleFrom: e.height + quorum.WeightDelay}
		e.guestTotals.count++
		e.guestTotals.weight += r.Amount
	}
	g.BPM, g.ReadingPending = r.BPM, true
	e.guests[r.Session] = guestChange{Guest: g}
	e.markApplied(r)
	return nil
}

// checkEntry checks an entry by the network's rules and the guests in the draw.
func (e *BlockExecution) checkEntry(r *types.Record) error {
	if params := &e.state.params; !params.Guests {
		return forbid("type", "is entry: this network does not allow guests")
	} else if r.Amount > params.MaxGuestBalance {
		return forbid("balance", "is %d: the maximum guest balance of this network is %d", r.Amount, params.MaxGuestBalance)
	}
	if g, known := e.Guest(r.Session); known {
		return checkGuestUpdate(r, g)
	}
	return e.checkNewGuest(r)
}

// checkGuestUpdate checks that an entry changes only the reading of a guest.
func checkGuestUpdate(r *types.Record, g Guest) error {
	switch {
	case g.EligibleUntil != 0:
		return reject("session", "is leaving the draw: use a new key for a new session")
	case r.Validator != g.Host:
		return reject("validator", "is %s: the host of this session is %s, which cannot change", r.Validator.Short(), g.Host.Short())
	case r.Amount != g.Balance:
		return reject("balance", "is %d: the guest entered the draw with %d, which cannot change during a session", r.Amount, g.Balance)
	}
	return nil
}

// checkNewGuest checks the keys of a new guest and the limits of the draw.
func (e *BlockExecution) checkNewGuest(r *types.Record) error {
	limit := min(uint64(e.state.params.MaxGuests), maxGuests)
	switch {
	case e.isNextValidator(r.Session):
		return reject("session", "is a validator's key: a guest must use its own key")
	case !e.isNextValidator(r.Validator):
		return reject("validator", "is %s, which is not a validator: the host of a guest must be a validator", r.Validator.Short())
	case uint64(e.guestTotals.count) >= limit:
		return reject("session", "cannot enter the draw: it has %d guests, the maximum of this network", e.guestTotals.count)
	case r.Amount > maxGuestWeight-e.guestTotals.weight:
		return reject("balance", "is %d: the balances of all guests in the draw are %d, and the maximum is %d", r.Amount, e.guestTotals.weight, maxGuestWeight)
	}
	return nil
}

// applyLeave removes a guest from the draw in two heights. Another guest can enter at once.
func (e *BlockExecution) applyLeave(r *types.Record) error {
	g, known := e.Guest(r.Session)
	if !known || g.EligibleUntil != 0 {
		return reject("session", "is not a guest in the draw")
	}
	e.removeGuest(g)
	e.markApplied(r)
	return nil
}

// removeGuestsOf removes the guests of a removed validator.
func (e *BlockExecution) removeGuestsOf(host types.PublicKey) {
	for _, session := range slices.Concat(sortedKeys(e.state.guests), sortedKeys(e.guests)) {
		if g, known := e.Guest(session); known && g.Host == host && g.EligibleUntil == 0 {
			e.removeGuest(g)
		}
	}
}

// removeGuest ends the session of a guest. A guest that entered in this block is never drawn.
func (e *BlockExecution) removeGuest(g Guest) {
	e.guestTotals.count--
	e.guestTotals.weight -= g.Balance
	g.EligibleUntil, g.ReadingPending = e.height+quorum.WeightDelay, false
	e.guests[g.Session] = guestChange{Guest: g, removed: g.EligibleFrom >= g.EligibleUntil}
}
