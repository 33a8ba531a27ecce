package nettest

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

func (f viewFixture) forecast() forecast { return forecastBlock(f.Network, f.test.load) }

// ownRule gives the validator with an index a builder rule of its own.
func (f viewFixture) ownRule(i int, when string) viewFixture {
	f.Network.Spec.Validators[i].Builder = &v1alpha1.BuilderOverride{When: when}
	return f
}

func forecastRule(when string) viewFixture { return viewOf("").rule(when) }

func TestForecastFindsWhenTheFirstRuleBecomesTrue(t *testing.T) {
	const never, in5s = "never", "idle >= duration('5s')"
	interval := func(f viewFixture) { f.Network.Spec.Builder.Interval.Duration = 2 * time.Second }

	viewCases[string]{
		{"at once", forecastRule("true"), "1s"},
		{"at the next height", forecastRule("height == 21"), "1s"},
		{"after a time", forecastRule(in5s), "5s"},
		{"after minutes", forecastRule("idle >= duration('550s')"), "9m10s"},
		{"after more than ten minutes", forecastRule("idle > duration('10m')"), never},
		{"an empty pool is checked at intervals", forecastRule(in5s).with(interval), "7s"},
		{"a load triggers the rule", forecastRule(in5s).with(interval).rate(1), "5s"},
		{"not before minBlockInterval", forecastRule(in5s).minInterval(8 * time.Second), "8s"},

		{"no records without a load", forecastRule("pool.size > 0 || pool.age > duration('0s')"), never},
		{"records", forecastRule("pool.size >= 50").rate(10), "5s"},
		{"128 bytes for each", forecastRule("pool.bytes >= 6400").rate(10), "5s"},
		{"and their data", forecastRule("pool.bytes >= 6400").rate(10).with(func(f viewFixture) { f.test.load.DataBytes = 192 }), "2s"},
		{"the age of the first record", forecastRule("pool.age >= duration('3s')").rate(10), "3s"},
		{"the span up to the last one", forecastRule("pool.span >= duration('2900ms')").rate(10), "3s"},
		{"the span is less than the age", forecastRule("pool.span > duration('2900ms')").rate(10), "4s"},
		{"a slow load fills 1000", forecastRule("pool.size >= 1000").rate(50), "20s"},
		{"but not beyond that", forecastRule("pool.size > 1000").rate(50), never},
		{"a load fills ten seconds", forecastRule("pool.size >= 5000").rate(500), "10s"},
		{"but not beyond those", forecastRule("pool.size > 5000").rate(500), never},
		{"a fast load fills 20000", forecastRule("pool.size >= 20000").rate(5000), "4s"},
		{"but not beyond that limit", forecastRule("pool.size > 20000").rate(5000), never},

		{"the last rule is faster", forecastRule(in5s).ownRule(3, "true"), "1s"},
		{"the first rule is faster", forecastRule(in5s).ownRule(0, "true"), "1s"},
		{"a rule that is never true delays no other", forecastRule(in5s).ownRule(3, "false"), "5s"},
		{"a full node proposes nothing", forecastRule(in5s).ownRule(0, "true").stakes(0), "5s"},
		{"an invalid rule is left out", forecastRule(in5s).ownRule(0, "("), "5s"},
	}.expect(t, func(f viewFixture) string {
		if next := f.forecast(); next.isDue {
			return next.delay.String()
		}
		return never
	})
}

func TestForecastTellsAnIdleChainFromADeadOne(t *testing.T) {
	const fails = "1 / (height - 21) > 0"

	viewCases[string]{
		{"a block within 30 seconds", forecastRule("idle >= duration('30s')"), "prompt"},
		{"a later block", forecastRule("idle > duration('30s')"), "idle"},
		{"a rule that only the load meets", forecastRule("pool.size == 39").rate(1), "idle"},
		{"many records", forecastRule("pool.size >= 1000000"), "idle"},
		{"many bytes", forecastRule("pool.bytes >= 1000000"), "idle"},
		{"old records", forecastRule("pool.age > duration('1h') && pool.span > duration('1h')"), "idle"},
		{"a small pool", forecastRule("pool.size == 1"), "idle"},
		{"blocks on demand", forecastRule("manual"), "idle"},
		{"none was mined", forecastRule("manual").with(func(f viewFixture) { f.Network.Status.Height = 0 }), "true for none of the pools"},
		{"one rule of several", forecastRule("false").ownRule(0, "pool.size > 0"), "idle"},

		{"no pool", forecastRule("false"), `the builder rule "false" is true for none of the pools`},
		{"an impossible pool", forecastRule("pool.span > pool.age || pool.age > idle"), "may never commit"},
		{"the first rule is named", forecastRule("false").ownRule(0, "height < 0"), `"height < 0"`},
		{"no valid rule", forecastRule("("), ""},

		{"all rules fail", forecastRule(fails), "division by zero"},
		{"one rule fails", forecastRule("true").ownRule(0, fails), "prompt"},
		{"a rule fails for an empty pool", forecastRule("1 / pool.size > 0"), "idle"},
		{"a rule fails for a huge pool", forecastRule("1 / (1000000 - pool.size) > 1"), "may never commit"},
	}.expectText(t, func(f viewFixture) string {
		switch next := f.forecast(); {
		case next.err != nil:
			return next.err.Error()
		case next.explainNever() != "":
			return next.explainNever()
		case next.isIdle():
			return "idle"
		case next.isPrompt():
			return "prompt"
		}
		return ""
	})
}
