package staking

import (
	"slices"

	"github.com/posnet/posnet/internal/basics/quorum"
	"github.com/posnet/posnet/node/types"
)

// entryWeight is the weight of a validator that enters the set, if the signers cannot confirm the weight that it
// wants. It can sign only as a member, and gets the rest when it does.
const entryWeight = 1

// Confirms reports whether the rules of version 3 apply: the validator set changes only if the signers of the
// parent block are a quorum in the new set. Validators that are down thus never take the quorum from the others.
func (s *State) Confirms() bool { return s.params.SignersConfirm }

func (s *State) confirmGenesis() {
	s.openEpoch = s.epochOf(1)
	for i := range s.validators {
		s.validators[i].Granted = s.validators[i].Weight
	}
}

// Confirm makes the changes of the set that the signers of the parent confirm, and ends the epoch if it is due
// and they confirm that too. It does nothing in version 2.
//
// It must precede the records of the block, so that the signers have signed after every record that they confirm.
func (b *Block) Confirm(signed func(types.PublicKey) bool) {
	if !b.Confirms() {
		return
	}

	c := b.decide(signed)
	for i := range b.validators {
		v := &b.validators[i]
		v.Granted = c.weights[i]
		v.Awaited = c.deferred > 0 && v.status() == Active && !c.signed[i]

		if v.Granted > 0 && v.VotesFrom == 0 {
			v.VotesFrom = b.height + 1 + quorum.WeightDelay
		}
		if c.endsEpoch && v.Granted == 0 && v.ReturnAt == unscheduled {
			v.ReturnAt = b.returnHeight(v)
		}
	}

	if c.endsEpoch {
		b.endEpoch()
		b.openEpoch = b.epochOf(b.height + 1)
	}
}

// Deferred returns how many changes the next block would make wait with these signers: one for each validator,
// and one for the epoch. It does not foresee whom that block jails.
func (s *State) Deferred(signed func(types.PublicKey) bool) int {
	if !s.Confirms() || !s.isEpochDue() && !s.hasChanges() {
		return 0
	}

	return s.decide(signed).deferred
}

// Awaited returns the active validators that were missing in the newest certificate, if its block made a change
// wait. They are sorted by key.
func (s *State) Awaited() []types.PublicKey {
	var keys []types.PublicKey
	for i := range s.validators {
		if v := &s.validators[i]; v.Awaited {
			keys = append(keys, v.key)
		}
	}

	return keys
}

// SameMember reports whether two consecutive sets have the same validator in a place, and it is not still entering.
func (s *State) SameMember(before, after types.Validator) bool {
	entering := s.Confirms() && before.Stake == entryWeight && after.Stake != entryWeight
	return before.Key == after.Key && !entering
}

func (s *State) isEpochDue() bool { return s.openEpoch <= s.height }

// waits reports whether a validator wants another weight than it has in a set with a total weight. The only
// member cannot leave with any signers, so it does not wait for that.
func (v *validator) waits(weight, total uint64) bool {
	return v.wanted() != weight && (v.wanted() > 0 || weight < total)
}

func (s *State) totalGranted() (total uint64) {
	for i := range s.validators {
		total += s.validators[i].Granted
	}

	return total
}

func (s *State) hasChanges() bool {
	total := s.totalGranted()
	return slices.ContainsFunc(s.validators, func(v validator) bool { return v.waits(v.Granted, total) })
}

// needsConfirmation leaves out an epoch that is due but was not deferred: rewards alone need no block.
func (s *State) needsConfirmation() bool {
	return s.Confirms() && (s.hasChanges() || s.Awaited() != nil)
}

// hasSuccessor reports whether a validator that is to be removed is not needed, or another can take its place.
func (s *State) hasSuccessor(v *validator) bool {
	if v.wanted() == 0 && v.Granted == 0 {
		return true
	}

	return slices.ContainsFunc(s.validators, func(other validator) bool {
		isInItsWay := func(member validator) bool { return member.Granted > 0 && member.clashesWith(&other) }
		return other.key != v.key && other.status() == Active && !slices.ContainsFunc(s.validators, isInItsWay)
	})
}

// clashesWith reports whether two validators cannot be in one set. A new one can have the name or the VRF key
// of one that is removed but has not left yet.
func (v *validator) clashesWith(other *validator) bool {
	return v.key != other.key && (v.name == other.name || v.VRFKey == other.VRFKey)
}

// confirmation is what the signers of one block decide. It does not change the state.
type confirmation struct {
	state     *State
	signed    []bool   // in the order of the validators
	weights   []uint64 // likewise; 0 outside the set
	endsEpoch bool
	deferred  int // changes that wait
}

func (s *State) decide(signed func(types.PublicKey) bool) *confirmation {
	c := &confirmation{state: s, signed: make([]bool, len(s.validators)), weights: make([]uint64, len(s.validators))}
	for i := range s.validators {
		c.signed[i] = signed(s.validators[i].key)
		c.weights[i] = s.validators[i].Granted
	}

	for i := range s.validators {
		c.grant(i)
	}

	_, total := c.sum(c.weights)
	for i, weight := range c.weights {
		if s.validators[i].waits(weight, total) {
			c.deferred++
		}
	}

	if s.isEpochDue() && !c.endEpoch() {
		c.deferred++
	}

	return c
}

// grant gives a validator the weight that it wants, unless that has to wait.
func (c *confirmation) grant(i int) {
	wanted := c.state.validators[i].wanted()
	enters := c.weights[i] == 0
	if wanted == c.weights[i] || enters && !c.hasRoomFor(i) {
		return
	}
	if c.try(i, wanted) || !enters || c.try(i, entryWeight) {
		return
	}

	// Without this exception, a set with a total weight of 1 or 2 could never grow.
	if signers, total := c.sum(c.weights); signers == total {
		c.weights[i] = entryWeight
	}
}

// try sets a weight if the signers are a quorum with it.
func (c *confirmation) try(i int, weight uint64) bool {
	before := c.weights[i]
	c.weights[i] = weight
	if quorum.IsReached(c.sum(c.weights)) {
		return true
	}

	c.weights[i] = before
	return false
}

// hasRoomFor reports whether the set stays valid if a validator enters. Removed ones may still hold their places.
func (c *confirmation) hasRoomFor(i int) bool {
	members := 0
	for j, weight := range c.weights {
		if weight == 0 {
			continue
		}
		if c.state.validators[j].clashesWith(&c.state.validators[i]) {
			return false
		}
		members++
	}

	return members < types.MaxValidators
}

// endEpoch takes the weights that result from all batches and rewards, if the signers are a quorum with them.
func (c *confirmation) endEpoch() bool {
	weights := slices.Clone(c.weights)
	for i, v := range c.state.validators { // v is a copy
		isSettled := v.status() == Active && v.Weight == weights[i]
		if sum := c.state.batches.get(batchKey{v.key, c.state.openEpoch}); !sum.isEmpty() {
			sum.close(&v)
		}
		v.updateWeight()

		// A validator with a waiting change gains nothing here. But its exits stop voting, since they start to unbond.
		if isSettled || v.Weight < weights[i] {
			weights[i] = v.Weight
		}
	}

	c.endsEpoch = quorum.IsReached(c.sum(weights))
	if c.endsEpoch {
		c.weights = weights
	}

	return c.endsEpoch
}

func (c *confirmation) sum(weights []uint64) (signers, total uint64) {
	for i, weight := range weights {
		total += weight
		if c.signed[i] {
			signers += weight
		}
	}

	return signers, total
}
