package shrink

import (
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/node/sim"
)

// In each test, another pace only ends a step before the effect of its fault arrives. A remedy still passes.
func TestEarlyEndIsNoRemedy(t *testing.T) {
	const (
		network = `{"builder": {"when": "true"}, "consensus": {"minBlockInterval": "%s"}, "ledger": {"blockReward": 0},
		  "staking": {"epochBlocks": 5, "downtime": {"windowBlocks": 10}}}`
		warmUp    = "{name: a, until: blocks >= 3}"
		otherPace = "with the default of consensus.minBlockInterval"
	)

	for name, tt := range map[string]struct{ interval, steps, remedy string }{
		"the stake after a ban": {
			"200ms", "[" + warmUp + ", {name: b, equivocate: [carol], until: banned.carol}]\n  always: stake.carol > 0",
			`without step "b"`,
		},
		"jail": {
			"200ms", "[" + warmUp + `, {name: b, stop: [carol], for: 6s, always: "!jailed.carol"}]`,
			"with the default of staking.downtime.windowBlocks",
		},
		"jail in an earlier step": {
			"200ms", "[" + warmUp + `, {name: b, stop: [carol], for: 6s}, {name: c, for: 1s, after: "!jailed.carol"}]`,
			`without step "b"`,
		},
		"transfers that wait": {
			"2s", "[{name: a, censor: [alice, bob], stop: [carol], until: blocks >= 6, always: pool < 20}]\n  load: {rate: 2}",
			"without the censorship by alice, bob",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			o := load(t, tt.steps)
			configure(t, &o, fmt.Sprintf(network, tt.interval))
			o.Timing = new(sim.TimingOf(o.Seed))
			o = rerun(t, o)

			s := &search{failed: o, violated: testreport.FirstViolation(&o.Test.Status)}
			if s.violated == nil {
				t.Fatalf("the test must fail: %+v", o.Test.Status.Conditions)
			}
			changes := changesOf(o, s.violated)
			find := func(text string) change {
				return changes[slices.IndexFunc(changes, func(c change) bool { return c.text == text })]
			}

			if first, err := s.runSchedule(t.Context(), find(otherPace).apply, 0); err != nil || !first.passes {
				t.Fatalf("another pace must pass at first: %+v, %v", first, err)
			}
			for text, want := range map[string]bool{otherPace: false, tt.remedy: true} {
				if got, err := s.runChange(t.Context(), find(text), 0); err != nil || got.passes != want {
					t.Errorf("%s: got %+v, %v", text, got, err)
				}
			}
		})
	}
}
