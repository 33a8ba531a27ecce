package ledger

import (
	"bytes"
	"slices"

	"github.com/posnet/posnet/node/ledger/staking"
	"github.com/posnet/posnet/node/types"
)

// eligibilityDelay is the number of heights between adding a validator and its first draw. It
// prevents choosing a VRF key for a seed that is already predictable.
const eligibilityDelay = 16

// applyStakeChange adds, changes or removes a validator, which takes effect in two heights.
func (e *BlockExecution) applyStakeChange(r *types.Record) error {
	if e.staking != nil {
		return e.applyOwnBond(r)
	}

	list := e.nextValidators()
	i, known, err := e.checkIdentity(r, list)
	if err == nil {
		err = checkTotalStake(r, list, known)
	}
	if err != nil {
		return err
	}
	list = slices.Clone(list)
	switch {
	case !known:
		list = slices.Insert(list, i, types.Validator{
			Name: r.Name, Key: r.Validator, VRFKey: r.VRFKey, Stake: r.Stake, EligibleFrom: e.height + eligibilityDelay,
		})
		e.emitMembership(staking.EventJoin, staking.ReasonNew, r)
	case r.Stake == 0:
		list = slices.Delete(list, i, i+1)
		e.removeGuestsOf(r.Validator)
		e.emitMembership(staking.EventRemoval, staking.ReasonStake, r)
	default:
		list[i].Stake = r.Stake
	}
	e.changedValidators = list
	e.markApplied(r)
	return nil
}

// checkIdentity checks the name and the keys of a stake change, and returns its place in a sorted list.
func (e *BlockExecution) checkIdentity(r *types.Record, list []types.Validator) (i int, known bool, err error) {
	i, known = slices.BinarySearchFunc(list, r.Validator, func(v types.Validator, key types.PublicKey) int {
		return bytes.Compare(v.Key[:], key[:])
	})

	switch {
	case !known && r.Stake == 0:
		err = reject("validator", "is %s, which is not a validator and cannot be removed", r.Validator.Short())
	case !known:
		err = e.checkNewValidator(r, list)
	default:
		err = checkImmutableFields(r, list[i])
	}

	return i, known, err
}

// nextValidators returns the validators of the height after the next, sorted by key.
func (e *BlockExecution) nextValidators() []types.Validator {
	if e.changedValidators == nil {
		return e.state.nextValidators.List()
	}
	return e.changedValidators
}

// isNextValidator reports whether key is a validator in two heights.
func (e *BlockExecution) isNextValidator(key types.PublicKey) bool {
	if e.changedValidators == nil {
		_, ok := e.state.nextValidators.Find(key)
		return ok
	}
	return slices.ContainsFunc(e.changedValidators, func(v types.Validator) bool { return v.Key == key })
}

// checkNewValidator checks a validator to add.
func (e *BlockExecution) checkNewValidator(r *types.Record, list []types.Validator) error {
	if len(list) == types.MaxValidators {
		return reject("validator", "cannot be added: the network has %d validators, which is the maximum", types.MaxValidators)
	}
	if err := e.state.checkValidatorKeys(r); err != nil {
		return err
	}
	for _, v := range list {
		if v.Name == r.Name {
			return reject("name", "is %q: validator %s already has this name", r.Name, v.Key.Short())
		}
		if v.VRFKey == r.VRFKey {
			return reject("vrfKey", "is already used by validator %q", v.Name)
		}
	}
	if _, ok := e.Guest(r.Validator); ok {
		return reject("validator", "is the session key of a guest in the draw: a validator must use its own key")
	}
	return nil
}

// checkValidatorKeys checks both public keys of a validator.
func (s *State) checkValidatorKeys(r *types.Record) error {
	if err := r.Validator.Check(); err != nil && s.rules.validKeysOnly {
		return reject("validator", "is %s, %v", r.Validator, err)
	}
	if err := r.VRFKey.Check(); err != nil {
		return reject("vrfKey", "is %v", err)
	}
	return nil
}

// checkImmutableFields checks that a stake change does not change the name or the VRF key.
func checkImmutableFields(r *types.Record, v types.Validator) error {
	if r.Name != v.Name {
		return reject("name", "is %q: the validator with this key is named %q, which cannot change", r.Name, v.Name)
	}
	if r.VRFKey != v.VRFKey {
		return reject("vrfKey", "does not match validator %q: to change keys, remove it and add a new validator", v.Name)
	}
	return nil
}

// checkTotalStake checks the total stake after the change.
func checkTotalStake(r *types.Record, list []types.Validator, known bool) error {
	if known && r.Stake == 0 && len(list) == 1 {
		return reject("stake", "is 0: %q is the last validator, which cannot be removed", r.Name)
	}
	total := r.Stake
	for _, v := range list {
		if v.Key != r.Validator {
			total += v.Stake
		}
	}
	if total > types.MaxAmount {
		return reject("stake", "is %d: the total stake would be %d, and the maximum is %d", r.Stake, total, types.MaxAmount)
	}
	return nil
}
