package nettest_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/nettest"
)

// The step takes 10 s at a rate of 10, and its longest pause is 2 s. So 10 transfers may be late, and 50 uncommitted.
func TestAGeneratorThatFallsBehind(t *testing.T) {
	type totals = nettest.LoadTotals
	const needsRate = `, after: "load.perSecond >= 9.0"`
	starved := totals{Sent: 40, Committed: 40, Late: 70}

	for name, tt := range map[string]struct {
		fields   string
		totals   totals
		isBehind bool
		verdict  string
	}{
		"it sends too few":      {"", starved, true, "Passed"},
		"it catches up":         {"", totals{Sent: 100, Committed: 100, Late: 11}, true, "Passed"},
		"it has just caught up": {"", totals{Sent: 100, Committed: 30, Late: 70, JustSent: 70}, true, "Passed"},
		"a short pause":         {"", totals{Sent: 100, Committed: 100, Late: 10}, false, "Passed"},
		"slow responses":        {"", totals{Sent: 40, Committed: 40}, false, "Passed"},
		"also a full pool":      {"", totals{Sent: 40, Committed: 40, Late: 70, Rejected: 1}, false, "Passed"},
		"also a slow chain":     {"", totals{Sent: 90, Committed: 30, Late: 70, JustSent: 9}, false, "Passed"},

		"a condition on the load": {needsRate, starved, true, "Error"},
		"the network's failure":   {needsRate, totals{Sent: 40, Committed: 40}, false, "Failed"},
		"another condition":       {`, after: "stake.bob == 1"`, starved, true, "Failed"},
	} {
		t.Run(name, func(t *testing.T) {
			var current totals
			p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, for: 10s"+tt.fields+"}]")
			p.change = loadWithTotals(&current)
			p.begin("a")

			for _, seconds := range []int{2, 4, 6, 8, 9} {
				p.addBlock(time.Duration(seconds)*time.Second, nettest.Block{})
			}
			current = tt.totals
			current.Due = 100
			current.Blocks = []nettest.LoadBlock{{Height: 5, Committed: current.Committed}}
			p.poll(10 * time.Second)

			s := p.result.Steps[0]
			if s.Load.GeneratorFellBehind != tt.isBehind || string(s.Verdict) != tt.verdict || s.Load.Late != tt.totals.Late {
				t.Errorf("got %s with %+v: %s", s.Verdict, *s.Load, s.Message)
			}
			if tt.isBehind && s.Message == "" {
				t.Error("the step has no message, so the check of the rate would not be Below")
			}
		})
	}
}

func TestALateGeneratorExcusesNoHalt(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, "load: {rate: 10}\nsteps: [{name: a, for: 10s, stop: [carol, dave]}]")
	p.change = loadWithTotals(&totals)
	p.begin("a")

	totals = nettest.LoadTotals{Due: 100, Sent: 5, Late: 90}
	p.poll(10 * time.Second)

	if s := p.result.Steps[0]; s.Load.GeneratorFellBehind {
		t.Errorf("the step has %+v: %s", *s.Load, s.Message)
	}
}
