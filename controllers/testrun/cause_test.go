package testrun_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/testrun"
)

// The cause starts from the variable that was wrong. The chain is that of newScript, after the return of dave.
func TestEveryVariableHasACause(t *testing.T) {
	for condition, want := range map[string]string{
		"height < 0":                    "with the builder rule",
		"blocks < 0":                    "committed 10 blocks in 1s",
		"maxRound < 0":                  "the chain committed",
		"maxBlockTime < duration('0s')": "the chain committed",
		"won.bob > 0":                   "bob has 27 of 98 stake, won 0 of 10 blocks",
		"missed.bob > 0":                "and missed 0",
		"stake.dave == 20":              "then dave returned from jail",
		"onlineStake < 0.5":             "no fault takes stake away",
		"jailed.dave":                   "dave returned from jail at height 21",
		"jailed.bob":                    "bob has signed",
		"banned.dave":                   "no block has evidence against dave",
		"slashed.bob > 0":               "no slash has burned tokens of bob",
		"burned == 0":                   "burned 2 tokens of dave",
		"ownStake.bob > 0":              "bob has 27",
		"rewards.bob > 0":               "won 0 of 10 blocks",
		"balance.dev0 > 0":              "ledger.devAccounts.count is 0",
		"delegated.dev0 > 0":            "no delegation of dev0",
		"unbonding.dev0 > 0":            "no delegation of dev0",
		"equivocations > 0":             "no step has ordered",
		"!fair":                         "the audit of 9 draws",
		"heights.bob == height":         "bob is 1 block behind",
		"lag > 5":                       "no cause is known; the last events: jailed",
		"restarts.bob > 0":              "no cause is known",
		"pool > 0":                      "no cause is known",
	} {
		n := newNetwork(t, `steps: [{name: a, until: "height == 35"}, {name: b, for: 1s, after: "`+condition+`"}]`)
		n.Spec.Staking = &v1alpha1.Staking{}
		n.interval = 0

		chain := newScript()
		n.observe = func(n *network, o *testrun.Observation) {
			chain.observe(n, o)
			o.Network.Status.Fairness = &v1alpha1.Fairness{Draws: 9, Fair: true}
			o.Network.Status.ValidatorStatuses[1].Height--
			o.Ledger.Accounts = map[string]testrun.Account{"dev0": {}}
		}

		got := n.run(t)
		if cause := n.test.Status.Cause; !strings.HasPrefix(got, "Failed") || !strings.Contains(cause, want) {
			t.Errorf("%s: got %q with the cause %q, want %q", condition, got, cause, want)
		}
	}
}
