package experiment

import (
	"bytes"
	"encoding/csv"
	"encoding/xml"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

const passed, failed = v1alpha1.VerdictPassed, v1alpha1.VerdictFailed

func passedRun(rows ...Row) Run {
	return Run{Verdict: passed, Rows: append(rows, Row{Step: "final check", Verdict: passed, isMeasured: true, isFinal: true})}
}

func measured(step string, blocks int64, load *Load) Row {
	return Row{Step: step, Verdict: passed, Blocks: blocks, Load: load, isMeasured: true}
}

func cellsOf(t Table) (lines []string) {
	for _, line := range t.Lines {
		lines = append(lines, strings.Join(line.Cells, " | "))
	}
	return lines
}

func TestTableSummarizesTheSeeds(t *testing.T) {
	seed := uint64(7)
	fast := &Load{Committed: 999, PerSecond: new(50.0), P50Seconds: 0.1, P99Seconds: 0.2}
	stuck := &Load{PerSecond: new(0.0), Waiting: 9, P50Seconds: 0.5, P50IsLowerBound: true, P99Seconds: 0.2}
	neverBegun := Run{Seed: &seed, Verdict: failed, Replay: "first", Rows: []Row{{Step: "a", Verdict: failed}}}

	e := &Experiment{Factors: []Factor{{Name: "x"}}, Repeats: 3, Combinations: []Combination{
		{Levels: Levels{"odd"}, Runs: []Run{
			passedRun(measured("a", 90, fast)), passedRun(measured("a", 1, stuck)), passedRun(measured("a", 2, fast)),
		}},
		{Levels: Levels{"even"}, Runs: []Run{
			passedRun(measured("a", 10, fast)), neverBegun, passedRun(measured("a", 20, fast)),
		}},
		{Levels: Levels{"no step"}, Runs: []Run{{Verdict: v1alpha1.VerdictError, Replay: "second"}}},
		{Levels: Levels{"last"}, Runs: []Run{{Verdict: failed, Replay: "third", Rows: []Row{
			measured("a", 1, &Load{}), {Step: "final check", Verdict: failed, isFinal: true},
		}}}},
		{Levels: Levels{"interrupted"}},
	}}

	table := e.Table()
	want := []string{
		"odd | a | 3 Passed | 2 (1-90) | 0 | 50.0 (0.0-50.0) | 0 (0-9) | >=100 (100-500) | 200",
		"even | a | 2 Passed, 1 Failed | 15 (10-20) | 0 | 50.0 | 0 | 100 | 200",
		"no step | - | 1 Error | - | - | - | - | - | -",
		"last | a | 1 Passed | 1 | 0 | - | 0 | - | -",
		"last | final check | 1 Failed | - | - | - | - | - | -",
	}
	if got := cellsOf(table); !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}

	replays := make([]string, len(table.Lines))
	for i, line := range table.Lines {
		if line.Failure != nil {
			replays[i] = line.Failure.Replay
		}
	}
	if want := []string{"", "first", "second", "", "third"}; !slices.Equal(replays, want) {
		t.Errorf("got the replay commands %q, want %q", replays, want)
	}

	if !slices.ContainsFunc(e.Rows("t"), func(r Row) bool { return r.Replay == "second" && r.Settings["x"] == "no step" }) {
		t.Error("the run without a step has no row")
	}
}

func TestSplitKeepsPercentilesTogether(t *testing.T) {
	whole := Table{Header: []string{"STEP", "BLOCKS", "P50 MS", "P99 MS"}, Lines: []Line{{Cells: []string{"a", "1", "2", "3"}}}}

	for width, want := range map[int][]string{
		30: {"a | 1 | 2 | 3"}, 29: {"a | 1", "a | 2 | 3"}, 21: {"a | 1", "a | 2", "a | 3"}, 13: {"a | 1 | 2 | 3"},
	} {
		var got []string
		for _, part := range whole.Split(width) {
			got = append(got, cellsOf(part)...)
		}
		if !slices.Equal(got, want) {
			t.Errorf("in %d characters, got %q, want %q", width, got, want)
		}
	}
}

func TestStepsOfUnequalLengthShowIt(t *testing.T) {
	short, long := measured("a", 5, nil), measured("a", 9, nil)
	short.Seconds = 2.1
	long.Seconds = 20

	e := &Experiment{Factors: []Factor{{Name: "x"}}, Repeats: 1, Combinations: []Combination{
		{Levels: Levels{"short"}, Runs: []Run{passedRun(short)}}, {Levels: Levels{"long"}, Runs: []Run{passedRun(long)}},
	}}
	want := []string{"short | a | Passed | 2.1 | 5 | 0", "long | a | Passed | 20.0 | 9 | 0"}
	if got := cellsOf(e.Table()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestWinsCountReplicasAndAllSeeds(t *testing.T) {
	run := func(stake, won map[string]int64) Run {
		return passedRun(Row{Step: "a", Stake: stake, Won: won, isMeasured: true})
	}
	whole := v1alpha1.Validator{Name: "whole", Stake: 6}
	stake := map[string]int64{"whole": 6, "split": 1, "split-1": 1}

	e := &Experiment{Factors: []Factor{{Name: "validators.split", Values: []string{"1", "2"}}}, Combinations: []Combination{
		{Levels: Levels{"1"}, Validators: []v1alpha1.Validator{whole}, Runs: []Run{
			run(map[string]int64{"whole": 6}, map[string]int64{"whole": 0}),
		}},
		{Levels: Levels{"2"}, Validators: []v1alpha1.Validator{whole, {Name: "split", Stake: 1, Replicas: new(int32(2))}}, Runs: []Run{
			run(stake, map[string]int64{"whole": 1, "split": 0, "split-1": 1}),
			run(stake, map[string]int64{"whole": 7, "split": 1, "split-1": 0}),
		}},
	}}

	want := []string{"1 | a | 100.0 -> - | -", "2 | a | 75.0 -> 80.0 (50.0-87.5) | 25.0 -> 20.0 (12.5-50.0)"}
	if got := cellsOf(e.Wins()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	e.Combinations = e.Combinations[:1]
	if got := cellsOf(e.Wins()); len(got) > 0 {
		t.Errorf("without a rival, got %q", got)
	}
}

func TestWinsAppearWheneverTwoEntriesHaveStake(t *testing.T) {
	type counts = map[string]int64
	entries := []v1alpha1.Validator{{Name: "big"}, {Name: "greedy"}, {Name: "reader"}}

	for name, tt := range map[string]struct {
		stakes []counts // of each run
		want   []string
	}{
		"the stakes never change": {[]counts{{"big": 9, "greedy": 1}}, []string{"a | 90.0 -> 0.0 | 10.0 -> 100.0"}},
		"they depend on the run": {
			[]counts{{"big": 3, "greedy": 1}, {"big": 1, "greedy": 3}}, []string{"a | 50.0 (25.0-75.0) -> 0.0 | 50.0 (25.0-75.0) -> 100.0"},
		},
		"the others are full nodes": {[]counts{{"big": 0, "greedy": 1, "reader": 0}}, nil},
	} {
		c := Combination{Validators: entries}
		for _, stake := range tt.stakes {
			c.Runs = append(c.Runs, passedRun(Row{Step: "a", Stake: stake, Won: counts{"greedy": 35}, isMeasured: true}))
		}

		e := &Experiment{Combinations: []Combination{c}}
		if got := cellsOf(e.Wins()); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestWinsAreOmittedIfOnlyLuckMovesThem(t *testing.T) {
	unchanged := func(*Row) {}

	for name, tt := range map[string]struct {
		change  func(*Row)
		isShown bool
	}{
		"latency":                  {unchanged, false},
		"steps.builder.for":        {unchanged, false},
		"steps.slow.delay.by":      {unchanged, false},
		"consensus.proposeTimeout": {func(r *Row) { r.FailedRounds = 1 }, true},
		"load.rate":                {func(r *Row) { r.Stake["b-1"]++ }, true},
		"steps.cheat.for":          {func(r *Row) { r.Stake["a"]-- }, true},
		"validators.a.region":      {unchanged, true},
		"builder.when":             {unchanged, true},
		"image":                    {unchanged, true},
		"program":                  {unchanged, true},
		"steps.outage.stop":        {unchanged, true},
	} {
		e := grid(numbered("other", 1), numbered(name, 2))
		for i := range e.Combinations {
			c := &e.Combinations[i]
			c.Validators = []v1alpha1.Validator{{Name: "a", Stake: 5}, {Name: "b", Stake: 2, Replicas: new(int32(2))}}
			c.Runs[0].Rows[0].Stake = map[string]int64{"a": 5, "b": 2, "b-1": 2}
		}
		tt.change(&e.Combinations[1].Runs[0].Rows[0])

		panels, _ := e.Panels()
		if got := cellsOf(e.Wins()); (len(got) > 0) != tt.isShown || panels[0].HasStakes != tt.isShown {
			t.Errorf("%s: got %q, and charts of wins: %v", name, got, panels[0].HasStakes)
		}
	}
}

func TestWinsAreShownForThoseThatDifferMost(t *testing.T) {
	c := Combination{Levels: Levels{"0"}}
	row := Row{Step: "a", Stake: map[string]int64{}, Won: map[string]int64{}, isMeasured: true}
	for i, gap := range []int64{1, -9, 0, 8, -2, 3, -4, 5, -6, 4} {
		name := fmt.Sprint("v", i)
		c.Validators = append(c.Validators, v1alpha1.Validator{Name: name})
		row.Stake[name] = 10
		row.Won[name] = 10 + gap
	}
	c.Runs = []Run{passedRun(row)}

	e := &Experiment{Factors: []Factor{numbered("x", 1)}, Combinations: []Combination{c}}
	if got, want := e.Wins().Header[2:], []string{"v1", "v3", "v5", "v6", "v7", "v8", "v9"}; !slices.Equal(got, want) {
		t.Errorf("got the columns %q, want %q", got, want)
	}
}

func TestCSVHasTextsAsTextsAndNoInventedNumbers(t *testing.T) {
	seed := uint64(0)
	rows := []Row{
		{
			Test: "t", Settings: map[string]string{"rule": "-a < 0, b"}, Seed: &seed, Step: "=1+1", Blocks: 3, isMeasured: true,
			Won: map[string]int64{"alice": 0}, Load: &Load{Committed: 2_000_000, P50Seconds: 0.25},
		},
		{Test: "t", Step: "never begun", Won: map[string]int64{"bob": 1}},
	}

	records, err := csv.NewReader(bytes.NewReader(CSV([]Factor{{Name: "rule"}}, rows))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	for name, want := range map[string][]string{
		"rule": {"'-a < 0, b", ""}, "seed": {"0", ""}, "step": {"'=1+1", "never begun"}, "blocks": {"3", ""},
		"load.committed": {"2000000", ""}, "load.p50Seconds": {"0.25", ""}, "load.p99Seconds": {"", ""},
		"won.alice": {"0", ""}, "won.bob": {"", "1"},
	} {
		i := slices.Index(records[0], name)
		if got := []string{records[1][i], records[2][i]}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

// grid returns an experiment in which the number of blocks is the index of the combination.
func grid(factors ...Factor) *Experiment {
	e := &Experiment{Factors: factors, Repeats: 1}
	for i, levels := range Combine(factors) {
		e.Combinations = append(e.Combinations, Combination{Levels: levels, Runs: []Run{passedRun(measured("a", int64(i), nil))}})
	}
	return e
}

func numbered(name string, count int) Factor {
	f := Factor{Name: name}
	for i := range count {
		f.Values = append(f.Values, fmt.Sprint(i))
	}
	return f
}

func TestLinesFollowTheFirstFactor(t *testing.T) {
	e := grid(Factor{Name: "latency", Values: []string{"1s", "0", "50ms"}}, numbered("b", 2), numbered("c", 2))
	x := newAxis(e.Factors[0])
	d := drawing{x: x, lines: e.seriesOf(Levels{"1"}, x)}

	var got [][]float64
	for _, s := range d.lines {
		for _, m := range d.marks(blocks, s) {
			got = append(got, []float64{m.x, m.center})
		}
	}

	if want := [][]float64{{0, 5}, {50, 9}, {1000, 1}, {0, 7}, {50, 11}, {1000, 3}}; !reflect.DeepEqual(got, want) {
		t.Errorf("got the points %v, want %v", got, want)
	}
}

func TestAxisHasTheValuesWhereTheyFit(t *testing.T) {
	for values, want := range map[string]string{
		"200ms,0,50ms": "0,50ms,200ms",
		"1,4,16":       "1,4,16",
		"1ms,2ms,1s":   "0,200,400,600,800,1000",
		"pool.size >= 1,pool.size >= 5,pool.size >= 25": "pool.size >= 1,pool.size >= 5,pool.size >= 25",
		"a," + strings.Repeat("b", 30):                  "#1,#2",
	} {
		var labels []string
		for _, tick := range newAxis(Factor{Name: "x", Values: strings.Split(values, ",")}).ticks {
			labels = append(labels, tick.Label)
		}
		if got := strings.Join(labels, ","); got != want {
			t.Errorf("%s: got the labels %s, want %s", values, got, want)
		}
	}
}

func TestAChartShowsADifferenceIfTwoRangesDoNotOverlap(t *testing.T) {
	bound := func(seconds float64) reading { return reading{seconds: seconds, isLowerBound: true} }

	for name, tt := range map[string]struct {
		first, second []reading
		want          bool
	}{
		"a gap":               {[]reading{{seconds: 1}, {seconds: 2}}, []reading{{seconds: 3}, {seconds: 4}}, true},
		"they touch":          {[]reading{{seconds: 1}, {seconds: 2}}, []reading{{seconds: 2}, {seconds: 4}}, false},
		"a hidden gap":        {[]reading{{seconds: 1}, {seconds: 2}}, []reading{{seconds: 2.0001}, {seconds: 4}}, false},
		"a lower bound above": {[]reading{{seconds: 1}}, []reading{bound(3)}, true},
		"a lower bound below": {[]reading{bound(1)}, []reading{{seconds: 3}}, false},
	} {
		for _, e := range []*Experiment{pairedReadings(tt.first, tt.second), pairedReadings(tt.second, tt.first)} {
			panels, _ := e.Panels()
			if got := panels[0].Charts; len(got) != 1 || got[0].ShowsDifference != tt.want {
				t.Errorf("%s: got %d charts, want one with ShowsDifference %v", name, len(got), tt.want)
			}
		}
	}
}

func TestEachExperimentCanBeDrawn(t *testing.T) {
	for name, tt := range map[string]struct {
		e               *Experiment
		panels, omitted int
	}{
		"one value":        {grid(numbered("a", 1)), 1, 0},
		"equal durations":  {grid(Factor{Name: "a", Values: []string{"1s", "1000ms"}}), 1, 0},
		"huge numbers":     {grid(Factor{Name: "a", Values: []string{"9007199254740990", "9007199254740991"}}), 1, 0},
		"markup":           {grid(Factor{Name: "<a>", Values: []string{"x < 1 && y", "</svg>"}}), 1, 0},
		"too many lines":   {grid(numbered("a", 2), numbered("b", len(colors)+1)), 2, 0},
		"too many panels":  {grid(numbered("a", 2), numbered("b", 1), numbered("c", maxPanels+3)), maxPanels, 3},
		"nothing finished": {&Experiment{Factors: []Factor{numbered("a", 1)}, Combinations: []Combination{{Levels: Levels{"0"}}}}, 0, 0},
	} {
		panels, omitted := tt.e.Panels()
		if len(panels) != tt.panels || omitted != tt.omitted {
			t.Errorf("%s: got %d panels, and %d are omitted", name, len(panels), omitted)
		}

		for _, chart := range chartsOf(panels) {
			picture := chart.SVG
			hasOnlyNumbers := !bytes.Contains(picture, []byte("NaN")) && !bytes.Contains(picture, []byte("Inf"))
			if err := xml.Unmarshal(picture, new(struct{})); err != nil || !hasOnlyNumbers || bytes.Count(picture, []byte("</svg>")) != 1 {
				t.Errorf("%s: got the error %v for\n%s", name, err, picture)
			}
		}
	}
}

func chartsOf(panels []Panel) (charts []Chart) {
	for _, p := range panels {
		charts = append(charts, p.Charts...)
	}
	return charts
}

func TestLineReplacesAChartWithoutAChange(t *testing.T) {
	for name, tt := range map[string]struct {
		blocks     [][]int64 // by combination and run
		isConstant bool
	}{
		"equal runs":              {[][]int64{{7, 7}, {7, 7}}, true},
		"an unfinished one":       {[][]int64{{7, 7}, {}}, true},
		"the combinations differ": {[][]int64{{7, 7}, {8, 8}}, false},
		"only the runs differ":    {[][]int64{{6, 8}, {6, 8}}, false},
	} {
		e := grid(numbered("x", 2))
		for i, runs := range tt.blocks {
			e.Combinations[i].Runs = nil
			for _, count := range runs {
				e.Combinations[i].Runs = append(e.Combinations[i].Runs, passedRun(measured("a", count, nil)))
			}
		}

		panels, _ := e.Panels()
		hasLine := slices.Contains(panels[0].Constants, blocks.title+": 7")
		hasChart := slices.ContainsFunc(panels[0].Charts, func(c Chart) bool { return c.Title == blocks.title })
		if hasLine != tt.isConstant || hasChart == tt.isConstant {
			t.Errorf("%s: got the lines %q and %d charts", name, panels[0].Constants, len(panels[0].Charts))
		}
	}
}

func TestOwnMeasuresAreColumnsAndCharts(t *testing.T) {
	row := func(failedRounds int64, values map[string]float64) Row {
		names := []string{"count", "error", "gain", "share"}
		return Row{Step: "a", Verdict: passed, isMeasured: true, FailedRounds: failedRounds, Measures: values, measureNames: names}
	}

	e := grid(numbered("x", 2))
	e.Combinations[0].Runs = []Run{passedRun(row(3, map[string]float64{"count": 1200, "gain": -12.5, "share": 0.03126}))}
	e.Combinations[1].Runs = []Run{
		passedRun(row(0, map[string]float64{"count": 7, "gain": -3, "share": 0.25})),
		passedRun(row(0, map[string]float64{"count": 7, "gain": 1})),
	}

	want := []string{
		"0 | a | Passed | 0 | 3 | 1200 | - | -12.5 | 0.0313",
		"1 | a | Passed | 0 | 0 | 7 | - | -1 (-3 to 1) | 0.250 in 1 of 2",
	}
	if got := cellsOf(e.Table()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}

	d := drawing{x: newAxis(e.Factors[0]), lines: e.seriesOf(nil, newAxis(e.Factors[0]))}
	measures := e.measures()
	gain, share := d.draw(measures[4]), d.draw(measures[5])
	if gain.YMin > -12.5 || gain.YMax < 1 || share.YMin != 0 || share.YMax > 0.5 {
		t.Errorf("the charts span %v to %v, and %v to %v", gain.YMin, gain.YMax, share.YMin, share.YMax)
	}

	records, err := csv.NewReader(bytes.NewReader(CSV(e.Factors, e.Rows("t")))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"measures.share": "0.03126", "measures.gain": "-12.5", "measures.error": "", "failedRounds": "3"} {
		if got := records[1][slices.Index(records[0], name)]; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
