package nettest_test

import (
	"fmt"
	"maps"
	"math"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest"
)

func TestMeasuresOfEachStep(t *testing.T) {
	n := newNetwork(t, `
measures:
  count: blocks
  large: "9007199254740993"
  unsigned: 7u
  share: double(won.alice) / double(blocks)
  zero: -1.0 * double(won.bob)
  integer: 6 / blocks
  infinite: 1.0 / double(blocks)
  pause: double(int(duration('1500ms'))) / 1e9
  huge: "1e101"
  unknown: "fair ? 1 : 0"
  largest: largestStake
steps:
- {name: calm, until: "blocks == 3"}
- {name: halt, stop: [carol, dave], for: 5s, after: "blocks > 0"}`)
	n.restart = true
	if got := n.run(t); !strings.HasPrefix(got, `Failed: step "halt": after`) {
		t.Fatal(got)
	}

	halt := map[string]string{"count": "0", "large": "9007199254740993", "unsigned": "7", "zero": "0", "pause": "1.5", "largest": "0.3"}
	calm := maps.Clone(halt)
	maps.Copy(calm, map[string]string{"count": "3", "share": "1", "integer": "2", "infinite": "0.3333333333333333"})
	for i, want := range []map[string]string{calm, halt} {
		if got := n.test.Status.Steps[i].Measures; !maps.Equal(got, want) {
			t.Errorf("step %d has %v, want %v", i, got, want)
		}
	}
}

func TestMeasuresFollowLateCommits(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, `load: {rate: 10}
measures: {perBlock: load.committed / blocks, sum: load.committed + height, top: heights.alice}
steps: [{name: a, until: "height == 2"}, {name: b, censor: [dave]}]`)
	p.change = loadWithTotals(&totals)
	p.begin("a")
	p.addBlocks(2)
	p.begin("b")
	p.addBlocks(1)

	totals = nettest.LoadTotals{Committed: 10, Blocks: []nettest.LoadBlock{{Height: 2, Committed: 10}}}
	p.poll(pollInterval)
	want := map[string]string{"perBlock": "5", "sum": "12", "top": "2"}
	if got := p.result.Steps[0].Measures; !maps.Equal(got, want) {
		t.Errorf("the measures are %v, want %v", got, want)
	}
}

func TestMeasureOfALowerBoundHasNoValue(t *testing.T) {
	var totals nettest.LoadTotals
	p := newPollFixture(t, `load: {rate: 10}
measures: {median: int(load.p50), slowest: int(load.p99)}
steps: [{name: a, until: "height == 2"}]`)
	p.change = loadWithTotals(&totals)
	p.begin("a")

	totals = nettest.LoadTotals{Due: 11, Sent: 11, Committed: 10, Blocks: []nettest.LoadBlock{{Height: 1, Committed: 10}}}
	totals.Latency.Add(time.Millisecond, 10)
	totals.Waiting.Add(time.Minute, 1)
	p.addBlocks(2)
	p.poll(pollInterval)

	if got, want := p.result.Steps[0].Measures, map[string]string{"median": "1000000"}; !maps.Equal(got, want) {
		t.Errorf("the measures are %v, want %v", got, want)
	}
}

// wrongMeasures has a part of the error for each.
var wrongMeasures = map[string]string{
	"":                 "empty",
	"blocks +":         "Syntax error",
	"blocks > 1":       "type bool",
	"maxBlockTime":     "Duration",
	"won":              "type map",
	"[1, 2.0][0]":      "type dyn",
	"load.sent":        "requires spec.load",
	"won.frank":        "no validator frank",
	"burned":           "requires staking",
	"balance.alice":    "no dev account",
	"balance['a'+'b']": "use the value of one",

	strings.Repeat(" ", 1024) + "1": "at most 1024",
}

// withMeasure returns a network whose test has one measure, or the reason why that is refused.
func withMeasure(t *testing.T, text string) (*network, error) {
	n := newNetwork(t, "steps: [{name: a, for: 3s}]")
	n.test.Spec.Measures = map[string]string{"m": text}

	compiled, errs := nettest.New(n.test)
	if len(errs) > 0 {
		return nil, errs.ToAggregate()
	}
	n.compiled = compiled
	return n, compiled.CheckNetwork(&n.Spec)
}

func TestMistakesInMeasures(t *testing.T) {
	for text, want := range wrongMeasures {
		_, err := withMeasure(t, text)
		if got := fmt.Sprint(err); !strings.Contains(got, want) || !strings.Contains(got, "spec.measures[m]") {
			t.Errorf("%q: the error is %v, want %q", text, err, want)
		}
	}
}

// A measure is refused, has no value, or is a finite number. It never changes the verdict.
func FuzzMeasures(f *testing.F) {
	for text := range wrongMeasures {
		f.Add(text)
	}
	for _, text := range []string{"blocks", "1 / missed.bob", "0.0 / 0.0", "1e308 * 10.0", "int(1e300)", "[1][blocks + 1]", "1e21"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		n, err := withMeasure(t, text)
		if err != nil {
			return
		}
		if got := n.run(t); n.test.Status.Verdict != v1alpha1.VerdictPassed {
			t.Fatal(got)
		}

		if value, hasValue := n.test.Status.Steps[0].Measures["m"]; hasValue {
			if number, err := strconv.ParseFloat(value, 64); err != nil || math.IsNaN(number) || math.IsInf(number, 0) {
				t.Errorf("the value is %q", value)
			}
		}
		if final := n.test.Status.Steps[1]; final.Measures != nil {
			t.Errorf("the final check has %v", final.Measures)
		}
	})
}
