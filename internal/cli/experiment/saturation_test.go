package experiment

import (
	"bytes"
	"slices"
	"testing"
)

// committing returns a run of ten seconds and 50 blocks.
func committing(perSecond float64) Run {
	row := measured("a", 50, &Load{PerSecond: &perSecond, P50Seconds: 0.1, P99Seconds: 0.2})
	row.Seconds = 10

	return passedRun(row)
}

func TestHighestSustainedRate(t *testing.T) {
	type runs = []Run
	low, middle, high := committing(100), committing(200), committing(400)
	faulty := committing(100)
	faulty.Rows[0].hasFaults = true
	cutShort := committing(400)
	cutShort.Rows[0].Verdict = failed

	for name, tt := range map[string]struct {
		at100, at200, at400 runs
		want                []string
	}{
		"all":                     {runs{low}, runs{middle}, runs{high}, []string{"a | at least 400"}},
		"the network saturates":   {runs{low}, runs{middle}, runs{middle}, []string{"a | 200, but not 400"}},
		"95 %, less one block":    {runs{low}, runs{committing(186.5)}, runs{middle}, []string{"a | 200, but not 400"}},
		"just less":               {runs{low}, runs{committing(186)}, runs{middle}, []string{"a | 100, but not 200"}},
		"one run misses it":       {runs{low, low}, runs{middle, low}, runs{middle}, []string{"a | 100, but not 200"}},
		"a lower rate misses":     {runs{low}, runs{low}, runs{high}, []string{"a | 100, but not 200"}},
		"the chain halts":         {runs{committing(0)}, runs{middle}, runs{high}, []string{"a | below 100"}},
		"it was interrupted":      {runs{low}, runs{middle}, nil, []string{"a | at least 200"}},
		"before the lowest rate":  {nil, runs{middle}, runs{high}, []string{"a | -"}},
		"a run ends at its start": {runs{low}, runs{middle, {Verdict: failed}}, runs{high}, []string{"a | at least 100"}},
		"a step is cut short":     {runs{low}, runs{middle}, runs{cutShort}, []string{"a | at least 200"}},
		"the step has faults":     {runs{faulty}, runs{middle}, runs{high}, nil},
	} {
		e := grid(Factor{Name: RateFactor, Values: []string{"4e2", "100", "2_00"}})
		e.Combinations[0].Runs, e.Combinations[1].Runs, e.Combinations[2].Runs = tt.at400, tt.at100, tt.at200
		if got := cellsOf(e.SustainedRates()); len(got) > 0 || len(e.SaturationPanels()) > 0 {
			t.Errorf("%s: in the simulator, got %q", name, got)
		}

		e.HasRealNodes = true
		if got := cellsOf(e.SustainedRates()); !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}

		charts := chartsOf(e.SaturationPanels())
		hasNoNumber := func(c Chart) bool { return bytes.Contains(c.SVG, []byte("NaN")) }
		if len(charts) != 2*len(tt.want) || slices.ContainsFunc(charts, hasNoNumber) {
			t.Errorf("%s: got the charts %v", name, charts)
		}
	}
}

func TestEachOtherSettingHasItsSustainedRate(t *testing.T) {
	e := grid(Factor{Name: "image", Values: []string{"old", "new"}}, Factor{Name: RateFactor, Values: []string{"100", "200"}})
	e.HasRealNodes = true
	for i, perSecond := range []float64{100, 200, 100, 150} {
		e.Combinations[i].Runs = []Run{committing(perSecond)}
	}

	want := []string{"old | a | at least 200", "new | a | 100, but not 200"}
	if got := cellsOf(e.SustainedRates()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
