package shrink

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/cli/testreport"
	"github.com/posnet/posnet/internal/testkits/suitetest"
	"github.com/posnet/posnet/node/sim"
)

// In each test, another pace only ends a step before the effect of its fault arrives. A remedy still passes.
func TestEarlyEndIsNoRemedy(t *testing.T) {
	suitetest.Long(t)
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

// The last step of a failure gets 3 extra blocks or 1 extra second. Each block may take 5 s.
func TestProlong(t *testing.T) {
	const (
		state = "name: always, description: stake.bob > 0"
		wait  = "name: after, description: load.p99 < duration('1s')"
	)

	for name, tt := range map[string]struct {
		check, steps   string
		failed, passed string // the statuses of the steps
		want           string // empty: the steps stay
	}{
		"a step gets the blocks of the failure": {
			check: state, steps: "{name: a, for: 2s}",
			failed: "{name: a, fromHeight: 10, inFlight: 1, height: 15}", passed: "{name: a, height: 6}",
			want: "{name: a, until: blocks >= 7, for: 37s}",
		},
		"it has enough blocks": {
			check: state, steps: "{name: a}", failed: "{name: a, height: 4}", passed: "{name: a, height: 7}",
		},
		"its until stays, even with a comment": {
			check: state, steps: "{name: a, until: lag < 2 // why}", failed: "{name: a, height: 1}", passed: "{name: a}",
			want: `{name: a, until: "blocks >= 4 && (lag < 2 // why\n)", for: 20s}`,
		},
		"a halted chain needs no blocks": {
			check: state, steps: "{name: a}", failed: "{name: a, inFlight: 1}", passed: "{name: a}",
		},
		"earlier steps get no extra blocks": {
			check: state, steps: "{name: a}, {name: b}, {name: c}",
			failed: "{name: a, height: 2}, {name: b, height: 2}, {name: c, height: 2}",
			passed: "{name: a, height: 2}, {name: b, height: 1}, {name: c, height: 2}",
			want:   "{name: a}, {name: b, until: blocks >= 2, for: 10s}, {name: c, until: blocks >= 5, for: 25s}",
		},
		"a removed step does not return": {
			check: state, steps: "{name: b}", failed: "{name: a, height: 2}, {name: b, height: 1}", passed: "{name: b}",
			want: "{name: b, until: blocks >= 4, for: 20s}",
		},
		"a new step replaces the final check": {
			check: state, steps: "{name: a}", failed: "{name: a}, {name: final, height: 1}", passed: "{name: a}, {name: final, height: 1}",
			want: "{name: a}, {name: " + recoveryStep + ", until: blocks >= 4, for: 20s}",
		},
		"no effect follows until": {
			check: "name: until, description: stake.bob > 0", steps: "{name: a}", failed: "{name: a, height: 4}", passed: "{name: a}",
		},
		"the lag depends on neither blocks nor time": {
			check: "name: always, description: lag < 2", steps: "{name: a}",
			failed: "{name: a, height: 4, duration: 9s}", passed: "{name: a}",
		},
		"a latency gets the time of the failure": {
			check: wait, steps: "{name: a}, {name: b, until: blocks >= 1, for: 1m}",
			failed: "{name: a, duration: 4s}, {name: b, duration: 9s}", passed: "{name: a}, {name: b, duration: 8s}",
			want: "{name: a}, {name: b, for: 10s}",
		},
		"it has enough time": {
			check: wait, steps: "{name: a}", failed: "{name: a, duration: 9s}", passed: "{name: a, duration: 9s}",
		},
		"the final check gets no time": {
			check: wait, steps: "{name: a}", failed: "{name: final, duration: 9s}", passed: "{name: final}",
		},
		"a step that has not run gets no time": {
			check: wait, steps: "{name: a}, {name: b}", failed: "{name: b, duration: 9s}", passed: "{name: a}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			spec := parseSpec(t, "steps: ["+tt.steps+"]")
			passed := parse[v1alpha1.PosTestStatus](t, "steps: ["+tt.passed+"]")
			failed := parse[v1alpha1.PosTestStatus](t, "steps: ["+tt.failed+"]")

			if isLonger := prolong(spec, passed, failed, parse[v1alpha1.TestCheck](t, tt.check)); isLonger != (tt.want != "") {
				t.Errorf("prolong returns %v", isLonger)
			}
			wantSpec(t, spec, "steps: ["+cmp.Or(tt.want, tt.steps)+"]")
		})
	}
}
