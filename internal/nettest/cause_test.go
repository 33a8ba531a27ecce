package nettest_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

// The chain is that of newScript, after the return of dave. The runner restarts at each observation.
func TestCauseStatesWhatTheInputsDid(t *testing.T) {
	const (
		penalty = "a slash for downtime burned 2 tokens of dave at height 20, then jailed for downtime: dave at height 20"
		burned  = `burned changed from 0 to 2 at height 20 (in step "a"), and then stayed for 4s and 34 blocks; ` + penalty
	)

	for condition, want := range map[string]string{
		"blocks < 0":                "blocks changed 10 times since it was 0, last from 9 to 10 at height 54",
		"maxRound > 0":              "maxRound stayed 0 for 1s and 10 blocks",
		"won.bob > 0":               "won.bob stayed 0 for 1s and 10 blocks; bob has 27 of 98 stake",
		"balance.dev0 > 0":          "balance.dev0 stayed 0 for 1s and 10 blocks",
		"!fair":                     "fair stayed true for 1s and 10 blocks",
		"burned == 0":               burned,
		"burned == 0 && blocks > 0": burned,
		"burned == pool":            burned + "; pool stayed 0 for 1s and 10 blocks",
		"false":                     "no cause is known",
	} {
		n := newNetwork(t, `steps: [{name: a, until: "height == 35"}, {name: b, for: 1s, after: "`+condition+`"}]`)
		n.Spec.Staking = &v1alpha1.Staking{}
		n.interval = 0
		n.restart = true

		chain := newScript()
		n.observe = func(n *network, o *nettest.Observation) {
			chain.observe(n, o)
			o.Network.Status.Fairness = &v1alpha1.Fairness{Draws: 9, Fair: true}
			o.Ledger.Accounts = map[string]nettest.Account{"dev0": {}}
		}

		got := n.run(t)
		if cause := n.test.Status.Cause; !strings.HasPrefix(got, "Failed") || cause != want {
			t.Errorf("%s: got %q with the cause %q, want %q", condition, got, cause, want)
		}
	}
}

func TestCauseQuotesTheNodes(t *testing.T) {
	for want, observe := range map[string]hook{
		"a node exited although the test did not stop it: dave (panic); a fork": func(n *network, o *nettest.Observation) {
			process(nettest.Process{Instance: "first", Crashes: 1, Exit: "panic"})(n, o)
			o.Violation = "a fork"
		},
		"dave does not respond; blocks stayed 0 for 5s": func(_ *network, o *nettest.Observation) {
			delete(o.Nodes, "dave")
		},
		"blocks stayed 0 for 5s; bob reports: the disk is full": func(_ *network, o *nettest.Observation) {
			o.Nodes["bob"].Status.Warning = "the disk is full"
		},
	} {
		n := newNetwork(t, `steps: [{name: a, until: "blocks > 0", for: 5s}]`)
		n.interval = 0
		n.observe = func(n *network, o *nettest.Observation) {
			report(n, o)
			o.Nodes["alice"].Status.RuleHolds = new(true) // so the idle chain is not due to the rule
			later(observe)(n, o)
		}

		n.run(t)
		if got := n.test.Status.Cause; got != want {
			t.Errorf("got the cause %q, want %q", got, want)
		}
	}
}

func TestInputsAreLimited(t *testing.T) {
	accounts := map[string]nettest.Account{}
	var steps []string
	for i := range 40 {
		accounts[fmt.Sprint("dev", i)] = nettest.Account{}
		steps = append(steps, fmt.Sprintf(`{name: s%d, until: "balance.dev%[1]d == delegated.dev%[1]d"}`, i))
	}

	n := newNetwork(t, "steps: ["+strings.Join(steps, ", ")+`, {name: last, always: "pool > 0"}]`)
	n.Spec.Staking = &v1alpha1.Staking{}

	most := 0
	n.observe = func(n *network, o *nettest.Observation) {
		report(n, o)
		o.Ledger.Accounts = accounts
		if seen := n.test.Status.Network; seen != nil {
			most = max(most, len(seen.Inputs))
		}
	}

	if got := n.run(t); most != 64 || !strings.HasPrefix(n.test.Status.Cause, "pool was 0") {
		t.Errorf("the status had %d inputs, and ended with %s; %s", most, got, n.test.Status.Cause)
	}
}
