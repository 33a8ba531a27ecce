package nettest

import (
	"cmp"
	"fmt"
	"testing"
	"time"
)

func TestExpressionHasAResultIfTheKnownValuesDecideIt(t *testing.T) {
	until := func(text string) viewFixture { return viewOf(fmt.Sprintf("{until: %q}", text)) }
	waiting := func(text string) viewFixture { return until(text).latency(0, 2*time.Second, 0) }

	viewCases[string]{
		{"a true operand", until("blocks == 10 || fair"), "true"},
		{"a false operand", until("blocks == 0 && fair"), "false"},
		{"an unknown operand", until("blocks == 10 && fair"), "fair is not known yet"},
		{"an unknown node", until("won.eve > 0"), "won.eve is not known yet"},
		{"an unknown flag", until("jailed.eve").staking(), "jailed.eve is not known yet"},
		{"a runtime error", until("1 / maxRound > 0"), "division by zero"},

		{"committed transfers", until("load.p50 < duration('3s')").latency(0, 2*time.Second, 1), "true"},
		{"no transfers", until("load.p50 < duration('3s')").latency(0, 0, 1), "load.p50 is not known yet"},
		{"waiting transfers can still be late", waiting("load.p50 < duration('3s')"), "load.p50 is not known yet"},
		{"they are late already", waiting("load.p99 < duration('3s')"), "false"},
	}.expectText(t, func(f viewFixture) string {
		r, _ := f.result()
		if r.err != nil {
			return r.err.Error()
		}
		return cmp.Or(r.missing, fmt.Sprint(r.isTrue))
	})
}

func TestExpressionReportsItsKnownInputs(t *testing.T) {
	known := map[string]any{
		"blocks": int64(0), "height": int64(3), "fair": false, "onlineStake": 2.0 / 3, "load.slowdown": 0.0,
		"maxBlockTime": 400 * time.Microsecond, "load.p50": 1500 * time.Microsecond,
		"won": map[string]int64{"bob": 0, "alice": 2}, "jailed": map[string]bool{"dave": true},
	}

	for _, tt := range []struct{ text, values, zero string }{
		{"1 > 2", "no variable affects the result", ""},
		{"blocks > height && fair && lag > 0", "blocks = 0, fair = false, height = 3", "blocks,fair"},
		{"onlineStake > load.slowdown", "load.slowdown = 0, onlineStake = 0.667", "load.slowdown"},
		{"maxBlockTime > load.p50", "load.p50 = 2ms, maxBlockTime = 0s", "maxBlockTime"},
		{"won.bob > won.alice && won.eve > 0 && jailed.dave", "jailed.dave = true, won.alice = 2, won.bob = 0", "won.bob"},
		{"won == won && jailed == jailed", "jailed = {dave: true}, won = {alice: 2, bob: 0}", ""},
	} {
		r := values{known: known}.eval(viewExpression(tt.text))

		if r.values() != tt.values || r.zeroInputs() != tt.zero {
			t.Errorf("%s has the values %q, of which %q are zero", tt.text, r.values(), r.zeroInputs())
		}
	}
}
