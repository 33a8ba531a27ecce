package experiment

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// paired returns an experiment with a baseline and one other value, and a run for each row.
func paired(baseline, other []Row) *Experiment {
	e := grid(Factor{Name: "x", Values: []string{"old", "new"}})
	e.HasBaseline = true

	for i, rows := range [][]Row{baseline, other} {
		e.Combinations[i].Runs = nil
		for number, row := range rows {
			run := passedRun(row)
			run.Number = 1 + number
			e.Combinations[i].Runs = append(e.Combinations[i].Runs, run)
		}
	}
	return e
}

func withMeasure(values ...float64) (rows []Row) {
	for _, value := range values {
		rows = append(rows, Row{Step: "a", isMeasured: true, measureNames: []string{"own"}, Measures: map[string]float64{"own": value}})
	}
	return rows
}

func times(count int, row Row) []Row { return slices.Repeat([]Row{row}, count) }

func TestBaselineComparesPairs(t *testing.T) {
	slow := func(seconds float64, isLowerBound bool) Row {
		return measured("a", 0, &Load{P50Seconds: seconds, P50IsLowerBound: isLowerBound})
	}
	lasting := func(seconds float64, blocks int64, perSecond float64) Row {
		return Row{Step: "a", Seconds: seconds, Blocks: blocks, Load: &Load{PerSecond: &perSecond}, isMeasured: true}
	}
	paced := func(blocks int64) Row {
		return Row{Step: "a", Seconds: 12, Blocks: blocks, BlockTimeSeconds: new(12 / float64(blocks)), isMeasured: true}
	}
	finalAfter := func(p50, p99 float64) []Row {
		return times(6, Row{Step: "a", Finality: &Finality{P50Seconds: p50, P99Seconds: p99}, isMeasured: true})
	}
	failing := Row{Step: "a", isMeasured: true, measureNames: []string{"own"}}

	for name, tt := range map[string]struct {
		baseline, other []Row
		want            string // from MEASURE on
	}{
		"the seeds differ more than the values": {
			withMeasure(100, 900, 300, 700, 500, 200), withMeasure(110, 911, 309, 712, 508, 210), "own | 400 | +10 * | +8 to +12 | 6",
		},
		"five pairs":       {withMeasure(1, 2, 3, 4, 5), withMeasure(11, 12, 13, 14, 15), "own | 3 | +10 | inconclusive | 5"},
		"one pair is even": {withMeasure(5, 5, 5, 5, 5, 5), withMeasure(1, 1, 1, 1, 1, 5), "own | 5 | -4 | -4 to 0 | 6"},
		"an outlier among nine": {
			withMeasure(5, 5, 5, 5, 5, 5, 5, 5, 5), withMeasure(1, 2, 1, 1, 90, 1, 1, 1, 0), "own | 5 | -4 * | -4 to -3 | 9",
		},
		"an error":        {withMeasure(1, 1, 1), append(withMeasure(2, 2), failing), "own | 1 | +1 | inconclusive | 2 of 3"},
		"an interruption": {withMeasure(1, 1), withMeasure(2, 2, 9), "own | 1 | +1 | inconclusive | 2"},

		"one step of the latency": {times(6, slow(1, false)), times(6, slow(1.02, false)), "P50 MS | 1000 | +20 | +20 to +20 | 6"},
		"two steps":               {times(6, slow(1, false)), times(6, slow(1.0404, false)), "P50 MS | 1000 | +40 * | +40 to +40 | 6"},
		"lower bounds":            {times(6, slow(1, false)), times(6, slow(9, true)), "P50 MS | 1000 | >=+8000 * | >=+8000 | 6"},
		"in the baseline":         {times(6, slow(9, true)), times(6, slow(1, false)), "P50 MS | >=9000 | <=-8000 * | <=-8000 | 6"},
		"on both sides":           {times(6, slow(1, true)), times(6, slow(9, true)), "P50 MS | >=1000 | - | inconclusive | 0 of 6"},
		"below the baseline":      {times(6, slow(9, false)), times(6, slow(1, true)), "P50 MS | 9000 | >=-8000 | >=-8000 | 6"},

		"one block":         {times(6, lasting(20, 10, 50)), times(6, lasting(20, 11, 55)), "BLOCKS | 10 | +1 | +1 to +1 | 6"},
		"and its transfers": {times(6, lasting(20, 10, 50)), times(6, lasting(20, 11, 54)), "PER SECOND | 50.0 | +4.0 | +4.0 to +4.0 | 6"},
		"two blocks":        {times(6, lasting(20, 10, 50)), times(6, lasting(20, 12, 60)), "BLOCKS | 10 | +2 * | +2 to +2 | 6"},
		"a longer step":     {times(6, lasting(20, 10, 50)), times(6, lasting(40, 20, 70)), "BLOCKS | 10 | - | inconclusive | 0 of 6"},
		"has a rate":        {times(6, lasting(20, 10, 50)), times(6, lasting(40, 20, 70)), "PER SECOND | 50.0 | +20.0 * | +20.0 to +20.0 | 6"},

		"the time of one block": {times(6, paced(4)), times(6, paced(5)), "BLOCK TIME MS | 3000 | -600 | -600 to -600 | 6"},
		"that of two blocks":    {times(6, paced(4)), times(6, paced(6)), "BLOCK TIME MS | 3000 | -1000 * | -1000 to -1000 | 6"},
		"the median finality":   {finalAfter(1, 3), finalAfter(2, 7), "FINALITY P50 MS | 1000 | +1000 * | +1000 to +1000 | 6"},
		"its 99th percentile":   {finalAfter(1, 3), finalAfter(2, 7), "FINALITY P99 MS | 3000 | +4000 * | +4000 to +4000 | 6"},
	} {
		if got := cellsOf(paired(tt.baseline, tt.other).Baseline()); !slices.Contains(got, "new | a | "+tt.want) {
			t.Errorf("%s: got\n%s\nwant %s", name, strings.Join(got, "\n"), tt.want)
		}
	}
}

// Each reason to drop a pair holds for both of its runs, so swapping the baseline and the other value changes no count.
func TestEitherRunCanDropAPair(t *testing.T) {
	counts := func(baseline, other Run) (all []string, dropped int) {
		second := committing(100) // so that both combinations have the step
		second.Number = 2

		e := paired(nil, nil)
		e.Combinations[0].Runs, e.Combinations[1].Runs = []Run{baseline, second}, []Run{other, second}

		for _, d := range e.Differences() {
			all = append(all, fmt.Sprintf("%s: %d and %d dropped", d.Measure, d.Pairs, d.DroppedPairs))
			dropped += d.DroppedPairs
		}
		return all, dropped
	}

	for reason, spoil := range map[string]func(*Run){
		"the generator fell behind": func(r *Run) { r.Rows[0].Load.GeneratorFellBehind = true },
		"a missing value":           func(r *Run) { r.Rows[0].Load = nil },
		"a longer step":             func(r *Run) { r.Rows[0].Seconds *= 2 },
		"a missing step":            func(r *Run) { r.Rows = nil },
		"no measurement":            func(r *Run) { r.Rows[0].isMeasured = false },
	} {
		sound, spoiled := committing(100), committing(100)
		spoil(&spoiled)

		asOther, dropped := counts(sound, spoiled)
		if asBaseline, _ := counts(spoiled, sound); dropped == 0 || !slices.Equal(asBaseline, asOther) {
			t.Errorf("%s: the pairs are\n%q in the baseline, and\n%q in the other value", reason, asBaseline, asOther)
		}
	}
}

func TestOnlyAnExactMedianIsANumber(t *testing.T) {
	exact, bound := reading{seconds: 1}, reading{seconds: 3, isLowerBound: true}

	for want, other := range map[string][]reading{
		`"pairs":3,"droppedPairs":0,"median":0,"marked"`:                {exact, exact, bound},
		`"pairs":3,"droppedPairs":0,"medianRange":[2000,null],"marked"`: {exact, bound, bound},
		`"pairs":1,"droppedPairs":2,"marked"`:                           {exact, {}, {}},
	} {
		got, err := json.Marshal(medianDifference([]reading{exact, exact, exact}, other))
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("got %s and %v, want %s", got, err, want)
		}
	}
}

func TestANoteReplacesAStepWithoutADifference(t *testing.T) {
	for name, tt := range map[string]struct {
		last         Row // of the last combination
		lines, notes int
	}{
		"no step differs":   {measured("b", 7, nil), 0, 2},
		"one value differs": {measured("b", 8, nil), 2, 1},
		"it has no numbers": {Row{Step: "b"}, 3, 1},
	} {
		e := grid(numbered("x", 3))
		e.HasBaseline = true
		for i, row := range []Row{measured("b", 7, nil), measured("b", 7, nil), tt.last} {
			e.Combinations[i].Runs = []Run{passedRun(measured("a", 5, nil), row)}
		}

		tables := e.Tables()
		if got := tables[len(tables)-1]; len(got.Lines) != tt.lines || len(got.Notes) != tt.notes {
			t.Errorf("%s: got %q and %q", name, cellsOf(got), got.Notes)
		}
		if got := e.Differences(); len(got) != max(4, 2+tt.lines) {
			t.Errorf("%s: programs get only %d differences", name, len(got))
		}
	}
}

func TestBaselineHasEqualValuesOfTheOtherFactors(t *testing.T) {
	e := grid(numbered("a", 3), numbered("b", 2))
	for i := range e.Combinations {
		e.Combinations[i].Runs[0].Rows[0].Blocks = int64(1 + i*i)
	}
	if got := cellsOf(e.Baseline()); len(got) > 0 {
		t.Errorf("without a baseline, got %q", got)
	}

	e.HasBaseline = true
	want := []string{
		"1 | 0 | a | BLOCKS | 1 | +4 | inconclusive | 1", "1 | 1 | a | BLOCKS | 2 | +8 | inconclusive | 1",
		"2 | 0 | a | BLOCKS | 1 | +16 | inconclusive | 1", "2 | 1 | a | BLOCKS | 2 | +24 | inconclusive | 1",
	}
	if got := cellsOf(e.Baseline()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Without an effect, the marks must be as rare as the legend says. With one, the interval must contain it equally often.
func TestErrorRateOfTheBaseline(t *testing.T) {
	suitetest.Long(t)

	const trials = 1000
	seed := suitetest.Seed(t)
	random := rand.New(rand.NewPCG(seed, 0))

	for name, noise := range map[string]func() float64{"normal": random.NormFloat64, "skewed": random.ExpFloat64} {
		for _, count := range []int{6, 10, 20} {
			var marks, misses, expected float64
			for range trials {
				var baseline, same, shifted []float64
				for range count {
					luck := 100 * noise() // of the seed
					baseline = append(baseline, luck+noise())
					same = append(same, luck+noise())
					shifted = append(shifted, luck+noise()+3)
				}

				null := paired(withMeasure(baseline...), withMeasure(same...)).Differences()[0]
				expected += null.errorRate
				if null.IsMarked {
					marks++
				}
				if found := paired(withMeasure(baseline...), withMeasure(shifted...)).Differences()[0].interval; found.low > 3 || found.high < 3 {
					misses++
				}
			}

			tolerance := 5 * math.Sqrt(expected) // standard deviations of a count
			isCalibrated := math.Abs(marks-expected) <= tolerance && math.Abs(misses-expected) <= tolerance
			if !isCalibrated || expected > maxErrorRate*trials {
				t.Errorf("seed %d, %d pairs with %s noise: %v marks and %v misses in %d trials, want %.0f",
					seed, count, name, marks, misses, trials, expected)
			}
		}
	}
}

// The ranks are those of the published tables of the sign test.
func TestIntervalOfAMedian(t *testing.T) {
	for count, wantRank := range map[int]int{5: 0, 6: 1, 8: 1, 9: 2, 12: 3, 20: 6, 100: 40, 10_000: 4902} {
		values := make([]float64, count)
		for i := range values {
			values[i] = float64(1 + i)
		}

		found, ok := medianInterval(values, values)
		if ok != (wantRank > 0) || (ok && (found.low != float64(wantRank) || found.high != float64(count+1-wantRank))) {
			t.Errorf("of %d values, got %+v, want the rank %d", count, found, wantRank)
		}
	}
}

// A large value elsewhere must not round a small one away, in a cell, a difference or a chart.
func TestSmallValuesOfAMeasureStayVisible(t *testing.T) {
	for _, tt := range []struct {
		baseline, other, want []float64
	}{
		{baseline: []float64{0.012, 0.012, 2000}, other: []float64{0.041, 0.041, 2000}, want: []float64{0.012, 0.029}},
		{baseline: []float64{0.2501}, other: []float64{0.2504}, want: []float64{0.25, 0.0003}},
		{baseline: []float64{0, 1}, other: []float64{1, 1}, want: []float64{0.5, 0.5}},
		{baseline: []float64{0}, other: []float64{5e-324}, want: []float64{0, 5e-324}},
	} {
		e := paired(withMeasure(tt.baseline...), withMeasure(tt.other...))
		for i, cell := range e.Differences()[0].cells()[:2] {
			if got, err := strconv.ParseFloat(cell, 64); err != nil || got != tt.want[i] {
				t.Errorf("%v against %v: a cell is %q, want %v", tt.other, tt.baseline, cell, tt.want[i])
			}
		}

		if panels, _ := e.Panels(); len(chartsOf(panels)) != 1 {
			t.Errorf("%v against %v: the measure has no chart", tt.other, tt.baseline)
		}
	}
}
