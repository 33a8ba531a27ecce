package nettest

import "testing"

func TestLedgerStateIsMissingIfItIsOlderThanTheHistory(t *testing.T) {
	viewCases[bool]{
		{"the newest block", viewOf("").stateAt(20), false},
		{"an older block", viewOf("").stateAt(19), true},
		{"an unknown block", viewOf(""), false},
		{"several blocks", viewOf("").torn(), true},
	}.expect(t, func(f viewFixture) bool { return ledgerState(f).isMissing() })
}

func TestLedgerStateIsNotComparedWithAnEarlierBlock(t *testing.T) {
	viewCases[bool]{
		{"until compares an account", viewOf(`{until: "balance.dev0 == height"}`).stateAt(21), true},
		{"after compares a pool", viewOf(`{after: "ownStake.dave == stake.dave"}`).stateAt(21), true},
		{"the history has reached the state", viewOf(`{until: "balance.dev0 == height"}`).stateAt(20), false},
		{"only the state is read", viewOf(`{until: "balance.dev0 == 1"}`).stateAt(21), false},
		{"only blocks are read", viewOf(`{until: "height == 1"}`).stateAt(21), false},
	}.expect(t, func(f viewFixture) bool { return ledgerState(f).isAwaitedBy(&f.test.steps[0]) })
}

func TestLedgerStatePrefersTheOwnStakeAtItsHeight(t *testing.T) {
	ordered := func(f viewFixture) { f.Ledger.Staking = f.Staking }
	removed := func(f viewFixture) { f.Staking.Validators = f.Staking.Validators[:3] }

	viewCases[int64]{
		{"the pools were read with the accounts", viewOf("").staking().with(ordered), 20},
		{"they were only polled", viewOf("").staking(), 7},
		{"they lack the validator", viewOf("").staking().with(ordered).with(removed), 7},
	}.expect(t, func(f viewFixture) int64 {
		f.row("dave").Staking.OwnStake = 7
		return ledgerState(f).ownStake("dave")
	})
}
