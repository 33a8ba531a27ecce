package nettest_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/nettest"
)

// The wait between two steps suspends nothing that both order, also if the runner restarts at each observation.
func TestFaultsDoNotLapseBetweenSteps(t *testing.T) {
	isAway := func(o nettest.Orders, from, to string) bool {
		return slices.Contains(o.Stop, from) || slices.Contains(o.Faults[from].Disconnect, to)
	}

	for _, tt := range []struct {
		first, second string
		holds         func(nettest.Orders) bool
	}{
		{
			"disconnect: [carol, dave]", "stop: [dave], disconnect: [carol]",
			func(o nettest.Orders) bool { return isAway(o, "dave", "alice") && isAway(o, "carol", "alice") },
		},
		{
			"stop: [dave]", "disconnect: [carol]",
			func(o nettest.Orders) bool { return isAway(o, "dave", "carol") },
		},
		{
			"stop: [dave], delay: {by: 1s}", "stop: [carol], delay: {by: 1s}",
			func(o nettest.Orders) bool { return isAway(o, "carol", "bob") || o.Faults["carol"].Delay["bob"] > 0 },
		},
		{
			"stop: [dave], censor: [bob]", "stop: [carol], censor: [bob]",
			func(o nettest.Orders) bool { return o.Faults["bob"].Censor },
		},
		{
			"partition: [[alice, bob]]", "partition: [[alice, carol]]",
			func(o nettest.Orders) bool { return len(o.Faults["alice"].Disconnect) == 2 },
		},
	} {
		n := newNetwork(t, "steps: [{name: a, for: 3s, "+tt.first+"}, {name: b, for: 3s, "+tt.second+"}]")
		n.restart = true
		n.observe = func(n *network, o *nettest.Observation) {
			report(n, o)
			if step := n.test.Status.Step; (step == "a" || step == "b") && !tt.holds(n.orders) {
				t.Errorf("%s and then %s: the orders in step %s are %+v", tt.first, tt.second, step, n.orders)
			}
		}

		if got := n.run(t); n.test.Status.Verdict != "Passed" {
			t.Errorf("%s and then %s: %s", tt.first, tt.second, got)
		}
	}
}
