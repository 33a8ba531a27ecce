package testrun_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/testrun"
)

func TestLoadWithoutNodeIsNoFailure(t *testing.T) {
	const excused = "the test's own load reaches no node, which says nothing about the network: no such host"

	for step, want := range map[string]string{
		`until: "load.committed >= 1"`: `Error: step "a": ` + excused,
		`until: "blocks >= 100"`:       `Error: step "a": ` + excused,
		`until: "true"`:                `Error: step "final check": ` + excused,

		`until: "stake.bob == 1"`:                           `Failed: step "a": until`,
		`until: "load.committed >= 1", stop: [carol, dave]`: `Failed: step "a": until`,
	} {
		n := newNetwork(t, "load: {rate: 10}\nsteps: [{name: a, for: 5s, "+step+"}]")
		n.observe = func(_ *network, o *testrun.Observation) {
			o.Load = &testrun.Load{Totals: &testrun.LoadTotals{}, Pending: 1, Unreachable: "no such host"}
		}

		if got := n.run(t); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %q, want %q", step, got, want)
		}
	}
}
