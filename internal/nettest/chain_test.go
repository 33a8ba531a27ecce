package nettest

import (
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/rpc/message"
)

// commits applies a block with events to the state of the chain.
func (f viewFixture) commits(height uint64, events ...message.ChainEvent) viewFixture {
	f.chain().apply(&Block{Height: height, Events: events, HasEvents: true})
	return f
}

// loads replaces the state of the chain by that of an observation.
func (f viewFixture) loads(o Observation) viewFixture {
	o.Network = f.Network
	f.chain().load(&o)
	return f
}

func chainEvent(kind message.EventKind, amount uint64) message.ChainEvent {
	return message.ChainEvent{Kind: kind, Name: "dave", Amount: amount}
}

func chainPools(head uint64, pools ...message.StakingValidator) Observation {
	return Observation{Staking: &message.Staking{Head: head, Validators: pools}}
}

func TestChainWeightsCountAfterTheNextBlock(t *testing.T) {
	raise := message.ChainEvent{Kind: message.EventWeights, Weights: []message.WeightChange{{Name: "dave", Previous: 20, Weight: 25}}}
	raised := func() viewFixture { return viewOf("").commits(21, raise) }
	validators := func(head, stake uint64) Observation {
		list := []message.Validator{{Name: "dave", EffectiveStake: 20, Stake: stake}, {Name: "eve", EffectiveStake: 7, Stake: 7}}
		return Observation{Validators: &message.Validators{Height: head + 1, Validators: list}}
	}
	pools := chainPools(21, message.StakingValidator{Name: "dave", EffectiveStake: 20, NextStake: 22})
	noPools := validators(21, 20)
	noPools.Staking = &message.Staking{Head: 21}
	status := func(total int64) viewFixture {
		f := viewOf("")
		f.Network.Status.ValidatorStatuses[3].EffectiveStake = 20
		f.Network.Status.TotalStake = total
		return f.loads(Observation{})
	}

	type state struct{ height, dave, total int64 }
	viewCases[state]{
		{"not with their own block", raised(), state{21, 20, 100}},
		{"with the next one", raised().commits(22), state{22, 25, 105}},
		{"only once", raised().commits(22).commits(23), state{23, 25, 105}},
		{"a known block changes nothing", raised().commits(21), state{21, 20, 100}},
		{"nor does one without events", raised().with(func(f viewFixture) { f.chain().apply(&Block{Height: 22}) }), state{21, 20, 100}},

		{"a list of validators is for the next block", viewOf("").loads(validators(21, 28)), state{21, 20, 27}},
		{"its stakes count after that", viewOf("").loads(validators(21, 28)).commits(22), state{22, 28, 35}},
		{"the events of its height come first", raised().loads(validators(21, 28)).commits(22), state{22, 25, 32}},
		{"older events do not", raised().loads(validators(22, 20)).commits(23), state{23, 20, 27}},
		{"pools replace all", raised().loads(pools), state{21, 20, 20}},
		{"they have the next stakes", raised().loads(pools).commits(22), state{22, 22, 22}},
		{"without pools, the validators count", viewOf("").loads(noPools), state{21, 20, 27}},
		{"the status includes removed validators", status(26), state{20, 20, 26}},
		{"its total can be missing", status(0), state{20, 20, 20}},
	}.expect(t, func(f viewFixture) state {
		return state{f.chain().Height, f.chain().Weights["dave"], f.chain().totalWeight()}
	})
}

func TestChainFollowsPenalties(t *testing.T) {
	after := func(kinds ...message.EventKind) viewFixture {
		f := viewOf("")
		for i, kind := range kinds {
			f.commits(uint64(21+i), chainEvent(kind, 0))
		}
		return f
	}
	keys := func(states ...message.ValidatorState) Observation {
		o := chainPools(30, message.StakingValidator{Name: "alice"})
		for _, state := range states {
			o.Staking.Validators = append(o.Staking.Validators, message.StakingValidator{Name: "dave", State: state})
		}
		return o
	}

	viewCases[v1alpha1.ValidatorState]{
		{"jail", after(message.EventJail), "Jailed"},
		{"a return ends it", after(message.EventJail, message.EventReturn), ""},
		{"so does a removal", after(message.EventJail, message.EventRemoval), ""},
		{"a ban outlasts a removal", after(message.EventBan, message.EventRemoval), "Banned"},
		{"the name can join again", after(message.EventBan, message.EventJoin), ""},

		{"a reported jail term", after().loads(keys(message.ValidatorJailed)), "Jailed"},
		{"a reported ban", after().loads(keys(message.ValidatorBanned)), "Banned"},
		{"a term ends when the pool is gone", after(message.EventJail).loads(keys()), ""},
		{"a ban does not", after(message.EventBan).loads(keys()), "Banned"},
		{"a former key was banned", after().loads(keys(message.ValidatorActive, message.ValidatorBanned)), ""},
		{"and the new one is jailed", after().loads(keys(message.ValidatorJailed, message.ValidatorBanned)), "Jailed"},
	}.expect(t, func(f viewFixture) v1alpha1.ValidatorState { return f.chain().Penalties["dave"] })
}

func TestChainTotalsNeverFall(t *testing.T) {
	slashed := func() viewFixture {
		return viewOf("").commits(21, chainEvent(message.EventSlash, 2), chainEvent(message.EventSlash, 3))
	}
	reported := func(slashed, burned, rewards uint64) func(viewFixture) {
		return func(f viewFixture) {
			o := chainPools(30, message.StakingValidator{Name: "dave", Slashed: slashed, Rewards: rewards})
			o.Staking.Totals.Burned = burned
			f.loads(o).chain().loadRewards(o.Staking)
		}
	}

	type totals struct{ slashed, burned, rewards int64 }
	viewCases[totals]{
		{"slashes add up", slashed(), totals{5, 5, 0}},
		{"a report has more", slashed().with(reported(6, 8, 4)), totals{6, 8, 4}},
		{"the chain has forgotten them", slashed().with(reported(6, 8, 4)).with(reported(0, 0, 0)), totals{6, 8, 4}},
	}.expect(t, func(f viewFixture) totals {
		return totals{f.chain().Slashed["dave"], f.chain().Burned, f.chain().Rewards["dave"]}
	})
}

// A faulty node can invent names without limit.
func TestChainKeepsOneEntryForAllUnknownNames(t *testing.T) {
	slash := func(name string) message.ChainEvent {
		return message.ChainEvent{Kind: message.EventSlash, Name: name, Amount: 1}
	}

	got := viewOf("").commits(21, slash("dave"), slash("eve"), slash("frank")).chain().Slashed
	if len(got) != 2 || got["dave"] != 1 || got[""] != 2 {
		t.Errorf("the slashes are %v", got)
	}
}
