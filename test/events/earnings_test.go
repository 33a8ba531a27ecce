package events

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/cli/wallet"
	"github.com/posnet/posnet/internal/testkits/testchain"
	"github.com/posnet/posnet/node/rpc/message"
	"github.com/posnet/posnet/node/types"
)

type earnings struct{ Earned, Lost uint64 }

// readEarnings returns nil if the command shows none. Its text must agree with its JSON.
func readEarnings(t *testing.T, address string, account types.Account) *earnings {
	out, _, err := run(t, wallet.NewDelegations, account.String(), "--url", address, "-o", "json")
	must(t, err)

	var result struct{ Earnings *earnings }
	must(t, json.Unmarshal([]byte(out), &result))

	text, _, err := run(t, wallet.NewDelegations, account.String(), "--url", address)
	must(t, err)

	e := result.Earnings
	if e == nil && strings.Contains(text, "earned") {
		t.Errorf("the text has unknown earnings: %s", text)
	}
	if e != nil && !strings.Contains(text, fmt.Sprintf("earned %d tokens and lost %d", e.Earned, e.Lost)) {
		t.Errorf("the text lacks %+v: %s", *e, text)
	}

	return e
}

// Without commissions, the accounts together have earned and lost what the validators count.
func TestEarningsAddUpToRewardsAndSlashes(t *testing.T) {
	const rounding = 20 // a token for each delegation and each of its changes, at most

	for _, version := range []uint32{2, 3} {
		g := testchain.StakingGenesisOf(version)
		g.Params.BlockReward = 1000
		g.Validators[3].CommissionPercent = 0
		c := testchain.New(g)

		c.Add(c.Delegate("anna", "dave", 400), c.Delegate("ben", "carol", 300), c.Undelegate("ben", "carol", 100))
		for range 12 { // more events than the command lists
			c.Add(c.Delegate("anna", "alice", 10))
		}
		c.Add(c.Undelegate("ben", "carol", 100), c.DoubleSign("dave", c.State.Height()))
		c.AddUntil(40)
		c.Add(c.Undelegate("anna", "dave", 100))
		c.AddUntil(46)
		c.Add(c.Delegate("ben", "bob", 50))

		var want, got earnings
		for _, v := range c.State.Staking().Validators() {
			want.Earned += v.Rewards
			want.Lost += v.Slashed
		}

		address := serve(t, c, 1)
		for _, name := range []string{"alice", "bob", "carol", "dave", "anna", "ben"} {
			e := readEarnings(t, address, testchain.Account(name))
			if e == nil {
				t.Fatalf("version %d: %s has no earnings", version, name)
			}
			got.Earned += e.Earned
			got.Lost += e.Lost
		}

		isNear := func(a, b uint64) bool { return b > rounding && max(a, b)-min(a, b) <= rounding }
		if !isNear(got.Earned, want.Earned) || !isNear(got.Lost, want.Lost) {
			t.Errorf("version %d: the accounts have %+v, and the validators %+v", version, got, want)
		}
	}
}

func TestNoEarningsWithoutAllEvents(t *testing.T) {
	for name, address := range map[string]string{
		"pruned":   serve(t, smallChain(), 5),
		"too many": serve(t, testchain.EventChain(3, message.MaxEvents), 1),
	} {
		if e := readEarnings(t, address, anna); e != nil {
			t.Errorf("%s: the command reports %+v", name, *e)
		}
	}
}
