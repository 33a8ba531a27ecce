package shrink

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

func TestExplain(t *testing.T) {
	suitetest.Long(t)
	const staking = `{"staking": {"epochBlocks": 2}, "ledger": {"blockReward": 0, "devAccounts": {}}}`

	for name, tt := range map[string]struct{ network, steps, want string }{
		"one validator of a fault, although a later step fails, too": {
			steps: `[{name: a, stop: [bob, carol], until: blocks >= 2, for: 9s}, {name: b, always: height < 0}]`,
			want:  `step "a" passes without the stop of bob`,
		},
		"the load, although a measure reads it": {
			network: `{"faucet": {"enabled": true}}`,
			steps:   "[{name: a, always: pool == 0, for: 9s}]\n  load: {rate: 20}\n  measures: {sent: load.sent}",
			want:    `step "a" passes without the load`,
		},
		"a whole fault": {
			steps: `[{name: a, withhold: [alice, bob], until: blocks >= 2, for: 5s}]`,
			want:  `step "a" passes without the withholding by alice, bob`,
		},
		"two faults that are each enough": {
			steps: `[{name: a, stop: [alice], disconnect: [bob], until: blocks >= 2, for: 5s}]`,
		},
		"one field of an earlier edit": {
			steps: `[{name: a, apply: {validators: [{name: bob, stake: 41}, {name: carol, stake: 11}]}, until: "true"},
			         {name: b, always: stake.bob == 40, for: 1s}]`,
			want: `step "b" passes without the edit of validators[bob].stake in step "a"`,
		},
		"a setting of a validator": {
			network: `{"validators": [{"name": "alice", "builder": {"when": "false"}}]}`,
			steps:   `[{name: a, until: won.alice > 0, for: 15s}]`,
			want:    `step "a" passes with the default of validators[alice].builder.when`,
		},
		"a delegation": {
			network: staking,
			steps: `[{name: a, delegate: [{account: dev0, validator: bob, amount: 5}], until: blocks >= 1},
			         {name: b, after: balance.dev0 == 1000000, for: 1s}]`,
			want: `step "b" passes without the delegation of dev0 to bob in step "a"`,
		},
		"a step that needs its fault": {
			network: staking,
			steps:   "[{name: a, for: 1s}, {name: b, equivocate: [carol], until: banned.carol, for: 9s}]\n  always: '!banned.carol'",
			want:    `the test passes without step "b"`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			o := load(t, tt.steps)
			configure(t, &o, cmp.Or(tt.network, "{}"))

			e, err := Explain(t.Context(), rerun(t, o), func(string) {})
			if err != nil || e.Finding() != tt.want {
				t.Errorf("got %q (%s), %v, want %q", e.Finding(), e.Summary(), err, tt.want)
			}
		})
	}
}

// One draw decides this test. A change of the pace selects another draw, and so helps half of the time.
func TestLuckIsNoCause(t *testing.T) {
	suitetest.FullOnly(t, "experiments with many schedules")

	o := load(t, `[{name: a, delay: {by: 500ms}, for: 4s}, {name: b, until: blocks >= 1, always: won.alice == 0}]`)

	lucky := 0
	for i := range uint64(12) {
		o.Seed = 100 * i
		if o = rerun(t, o); o.Test.Status.Verdict != v1alpha1.VerdictFailed {
			continue
		}

		e, err := Explain(t.Context(), o, func(string) {})
		if err != nil || e.Finding() != "" {
			t.Fatalf("seed %d: got %q, %v", o.Seed, e.Finding(), err)
		}
		if e.schedules > 0 { // a change has passed with the seed
			lucky++
		}
	}

	if lucky == 0 {
		t.Error("no change has helped by luck: choose other seeds")
	}
}

func TestInterruptKeepsConfirmedFindings(t *testing.T) {
	o := fail(t, `[{name: a, stop: [bob], until: blocks >= 2, for: 5s}]`)

	for at, want := range map[string]int{"unchanged": 0, "latency": 1} {
		ctx, cancel := context.WithCancel(t.Context())
		e, err := Explain(ctx, o, func(change string) {
			if strings.Contains(change, at) {
				cancel()
			}
		})
		cancel()

		if !errors.Is(err, context.Canceled) || len(e.findings) != want {
			t.Errorf("interrupt at %s: got %q, %v", at, e.findings, err)
		}
	}
}

func TestLongTrialProvesNothing(t *testing.T) {
	suitetest.FullOnly(t, "a simulation up to the limit of its cost")

	o := fail(t, `[{name: a, stop: [carol], always: onlineStake == 1.0, for: 24h}]`)
	if e, err := Explain(t.Context(), o, func(string) {}); err != nil || e.Finding() != "" || e.undecided != 1 {
		t.Errorf("got %+v, %v", e, err)
	}
}
