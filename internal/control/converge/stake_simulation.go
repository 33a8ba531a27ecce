package converge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/manifest/stakeplan"
	"github.com/posnet/posnet/internal/manifest/topology"
	"github.com/posnet/posnet/node/types"
)

// stakeSimulation applies stake changes to the weights of the newest block. The effect of a change
// on the margin does not depend on earlier changes.
type stakeSimulation struct {
	validators map[types.PublicKey]topology.StakeChange // with the last change of each
	chain      stakeplan.Chain
	counted    map[types.PublicKey]bool
	stakeTotals

	// With staking, validators join and leave at once, but the other weights change at the end of the epoch.
	// beforeEpoch has the totals until then; nil: they do not matter.
	beforeEpoch *stakeTotals
	// areAllDrawn assumes that the new validators can propose by now.
	areAllDrawn bool
}

func newStakeSimulation(s Stakes) *stakeSimulation {
	m := &stakeSimulation{validators: map[types.PublicKey]topology.StakeChange{}, chain: s.chain(), counted: s.CountsForQuorum}
	for _, v := range m.chain.Members().Validators {
		m.apply(topology.StakeChange{Name: v.Name, Key: v.Key, Stake: v.Stake})
	}

	if s.Staking != nil {
		m.beforeEpoch = &stakeTotals{}
		for _, v := range s.Staking.Validators {
			*m.beforeEpoch = m.add(*m.beforeEpoch, v.Key, v.NextStake)
		}
	}
	return m
}

// selectSendable applies all changes that are allowed, in the given order, until none is.
func (m *stakeSimulation) selectSendable(changes []topology.StakeChange) (selected, left []topology.StakeChange) {
	left = slices.Clone(changes)
	for {
		i := slices.IndexFunc(left, m.isAllowed)
		if i < 0 {
			return selected, left
		}
		m.apply(left[i])
		selected = append(selected, left[i])
		left = slices.Delete(left, i, i+1)
	}
}

// isAllowed reports whether the chain accepts a change, and the counted stake is a quorum after it, or closer to one
// than before.
func (m *stakeSimulation) isAllowed(c topology.StakeChange) bool {
	nameExists := false
	for _, v := range m.validators {
		nameExists = nameExists || v.Name == c.Name
	}
	t := m.totalsAfter(c)
	switch {
	case c.OldStake == 0 && (nameExists || len(m.validators) >= types.MaxValidators):
		return false
	case t.total == 0 || t.total > types.MaxAmount:
		return false
	}

	if !m.areAllDrawn && m.removesLastProposer(c) {
		return false
	}
	if m.beforeEpoch != nil && c.Stake == 0 {
		if early := m.totalsBeforeEpoch(c); !early.isQuorum() && early.margin() <= m.beforeEpoch.margin() {
			return false
		}
	}
	return t.isQuorum() || t.margin() > m.margin()
}

// removesLastProposer reports whether a change can leave only validators in the draw that are offline.
func (m *stakeSimulation) removesLastProposer(c topology.StakeChange) bool {
	if c.Stake > 0 || !m.counted[c.Key] {
		return false
	}

	var set []StakeRange
	var waits []uint64
	var counted []bool
	for _, v := range m.chain.Set.Validators {
		if _, stays := m.validators[v.Key]; stays && v.Key != c.Key {
			set = append(set, NewStakeRange(v.Name, v.Stake))
			waits = append(waits, drawWait(m.chain.Set, v.Key))
			counted = append(counted, m.counted[v.Key])
		}
	}

	return !findProposers(set, waits).areCounted(func(i int) bool { return counted[i] })
}

func (m *stakeSimulation) totalsAfter(c topology.StakeChange) stakeTotals {
	old := m.chain.Weight(c.Key, m.validators[c.Key].Stake)

	return m.add(m.stakeTotals, c.Key, m.chain.Weight(c.Key, c.Stake)-old)
}

func (m *stakeSimulation) totalsBeforeEpoch(c topology.StakeChange) stakeTotals {
	switch {
	case c.OldStake == 0:
		return m.add(*m.beforeEpoch, c.Key, c.Stake)
	case c.Stake == 0:
		return m.add(*m.beforeEpoch, c.Key, -m.chain.Find(c.Key).NextStake)
	}
	return *m.beforeEpoch
}

// add returns totals in which the weight of a validator has increased, modulo 2^64.
func (m *stakeSimulation) add(t stakeTotals, key types.PublicKey, increase uint64) stakeTotals {
	t.total += increase
	if m.counted[key] {
		t.counted += increase
	}
	return t
}

func (m *stakeSimulation) apply(c topology.StakeChange) {
	if m.beforeEpoch != nil {
		*m.beforeEpoch = m.totalsBeforeEpoch(c)
	}
	m.stakeTotals = m.totalsAfter(c)
	if m.validators[c.Key] = c; c.Stake == 0 {
		delete(m.validators, c.Key)
	}
}

// explainBlocked returns why changes are not allowed, even after all others.
func (m *stakeSimulation) explainBlocked(blocked []topology.StakeChange) string {
	for _, c := range blocked {
		m.apply(c)
	}
	if m.isQuorum() {
		return topology.FormatChanges(blocked) + ": blocked, because no order of these changes keeps a quorum online. Change the stakes in smaller steps"
	}
	if m.total == 0 {
		return topology.FormatChanges(blocked) + ": blocked, because all other validators are jailed or banned. " +
			"Add one with another name"
	}
	var offline []string
	for key, v := range m.validators {
		if !m.counted[key] {
			offline = append(offline, v.Name)
		}
	}
	slices.Sort(offline)
	message := fmt.Sprintf("%s: blocked, because %d of a total stake of %d would be online; more than two thirds are required",
		topology.FormatChanges(blocked), m.stakeTotals.counted, m.total)
	if len(offline) == 0 {
		return message
	}
	return fmt.Sprintf("%s. Revert the change, or wait for validators to be online: %s", message, strings.Join(offline, ", "))
}
