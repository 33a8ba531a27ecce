package ledger

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/genesis"
)

// No record can cause this mistake, so the test changes the state.
func TestCheckSupplyFindsALostToken(t *testing.T) {
	s := newTestState(t, newGenesis())
	if accounts, tokens := s.Supply(); accounts != 2 || tokens != 50 {
		t.Errorf("%d accounts have %d tokens, want 2 with 50", accounts, tokens)
	}

	s.accounts[keyed(carol)] = AccountState{Balance: 19}
	wantError(t, s.CheckSupply(), "the balances add up to 49, but the supply is 50")
}

func TestCheckSupplyIncludesStakedTokens(t *testing.T) {
	g := newGenesis()
	g.Params.Guests = false
	g.Params.Staking = genesis.DefaultStaking()
	g.ProtocolVersion = g.Params.DefaultVersion()
	s := newTestState(t, g)
	wantError(t, s.CheckSupply(), "")

	s.accounts[keyed(carol)] = AccountState{Balance: 21}
	const want = "200 tokens were created, but 51 are in balances, 150 bonded"
	if err := s.CheckSupply(); err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("the error is %v, want %q", err, want)
	}
}

func TestEntriesOfALargeState(t *testing.T) {
	const count = 1000 // several arenas of a changeBuffer
	g := newGenesis()
	g.Accounts = nil
	for i := range count {
		g.Accounts = append(g.Accounts, genesis.Account{Account: open(i), Balance: uint64(i + 1)})
	}

	loaded := reloadState(t, g, newTestState(t, g).Entries())
	if got := loaded.Accounts(); !slices.Equal(got, g.Accounts) {
		t.Errorf("the %d loaded accounts differ from the %d of the genesis", len(got), count)
	}
}
