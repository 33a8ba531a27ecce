package staking

import (
	"reflect"
	"slices"
	"testing"

	"github.com/posnet/posnet/node/types"
)

// The invariants of events in a simulation. Together they say that the events and the newest state give each loss.
const (
	changesHaveEvents = "each change of a delegation has an event with the position before it"
	lossesAreExact    = "the loss of a position is the change of its delegation by the slash"
	eventsAreStorable = "an event is the same after encoding and decoding"
)

// observedDelegation is a delegation as the state has it, and as its owner sees it.
type observedDelegation struct {
	position Position
	tokens   uint64 // bonded and unbonding
}

func observeDelegations(s *State) map[pair]observedDelegation {
	all := map[pair]observedDelegation{}
	for key, d := range s.delegations.all() {
		view := s.describe(s.find(key.Validator), key.Owner)
		for _, u := range view.Unbonding {
			view.Tokens += u.Amount
		}
		all[key] = observedDelegation{Position(d), view.Tokens}
	}

	return all
}

func samePosition(a, b Position) bool {
	return a.shares == b.shares && a.deposit == b.deposit && a.depositEpoch == b.depositEpoch &&
		slices.Equal(a.exits, b.exits)
}

// checkEvents runs an operation on the block, and compares its events with its effects.
func (s *simulation) checkEvents(operation func()) {
	block := s.Block
	known := len(block.events)

	before := observeDelegations(block.State)
	operation()
	after := observeDelegations(block.State)

	reported := map[pair]bool{}
	for _, e := range block.events[known:] {
		s.expect(eventsAreStorable, survivesStorage(e))

		if key := (pair{e.Validator, e.Account}); !e.Account.IsZero() && !reported[key] {
			reported[key] = true
			s.expect(changesHaveEvents, samePosition(e.Before, before[key].position))
		}

		for key, d := range before {
			if e.Kind == EventSlash && key.Validator == e.Validator {
				s.expect(lossesAreExact, e.Slash.Loss(d.position) == d.tokens-after[key].tokens)
			}
		}
	}

	for _, delegations := range []map[pair]observedDelegation{before, after} {
		for key := range delegations {
			s.expect(changesHaveEvents, reported[key] || samePosition(before[key].position, after[key].position))
		}
	}
}

func survivesStorage(e Event) bool {
	encoder := types.NewEncoder("", 0)
	e.Encode(encoder)

	var decoded Event
	decoder := types.NewDecoder(encoder.Data())
	decoded.Decode(decoder)

	if len(e.Before.exits) == 0 {
		e.Before.exits = nil
	}
	return decoder.Finish() == nil && reflect.DeepEqual(decoded, e)
}

// Random chains rarely have a slash between the end of an epoch and the settlement of its deposits.
func TestLossAtEachStageOfADelegation(t *testing.T) {
	rules := shortRules()
	rules.MaxDelegationPercent = 1000

	for _, version := range []int{2, 3} {
		for banHeight := uint64(2); banHeight <= 14; banHeight++ {
			c := newChainOf(t, version, rules, 1000, 1000, 1000, 1000)
			s := &simulation{chain: c, broken: map[string]uint64{}}

			for s.height+1 < banHeight {
				s.sign()
				s.ok(s.delegate(anna, bob, 333))
				s.reward(bob, 7)
				if s.height >= 5 {
					s.ok(s.undelegate(ben, bob, 150))
				} else {
					s.ok(s.delegate(ben, bob, 300))
				}
				s.next()
			}

			s.sign()
			s.checkEvents(func() { s.ok(s.ban(bob, s.height)) })
			for invariant := range s.broken {
				t.Errorf("version %d, ban at height %d: it is false that %s", version, banHeight, invariant)
			}
		}
	}
}
