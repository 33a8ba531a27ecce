package experiment

import (
	"bytes"
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

// starved is like committing, with a generator that fell behind.
func starved(perSecond float64) Run {
	run := committing(perSecond)
	run.Rows[0].Load.GeneratorFellBehind = true

	return run
}

func TestASlowGeneratorSetsNoLimit(t *testing.T) {
	type runs = []Run

	for name, tt := range map[string]struct {
		at100, at200 runs
		want         string
	}{
		"at the higher rate":     {runs{committing(100)}, runs{starved(120)}, "a | at least 100 (generator behind at 200)"},
		"at the lowest rate":     {runs{starved(50)}, runs{committing(120)}, "a | - (generator behind at 100)"},
		"in one run":             {runs{committing(100)}, runs{committing(200), starved(120)}, "a | at least 100 (generator behind at 200)"},
		"another run misses it":  {runs{committing(100)}, runs{committing(120), starved(120)}, "a | 100, but not 200"},
		"it catches up in a run": {runs{committing(100)}, runs{starved(200)}, "a | at least 200"},
	} {
		e := grid(Factor{Name: RateFactor, Values: []string{"100", "200"}})
		e.HasRealNodes = true
		e.Combinations[0].Runs, e.Combinations[1].Runs = tt.at100, tt.at200

		if got := cellsOf(e.SustainedRates()); !slices.Equal(got, []string{tt.want}) {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestTablesOmitTheNumbersOfASlowGenerator(t *testing.T) {
	e := grid(Factor{Name: "image", Values: []string{"old", "new", "newest"}})
	e.Repeats, e.HasBaseline = 2, true
	for i, runs := range [][]Run{{committing(100), committing(100)}, {committing(90), starved(7)}, {starved(7), starved(7)}} {
		for number := range runs {
			runs[number].Number = 1 + number
			runs[number].Rows[0].setRegions([]v1alpha1.TestRegionLatency{{Region: "eu", P50: metav1.Duration{Duration: 5e6}}})
		}
		e.Combinations[i].Runs = runs
	}

	want := []string{
		"old | a | 2 Passed | 50 | 0 | 100.0 | 0 | 100 | 200",
		"new | a | 2 Passed (generator behind in 1) | 50 | 0 | 90.0 | 0 | 100 | 200",
		"newest | a | 2 Passed (generator behind in 2) | 50 | 0 | - | - | - | -",
	}
	if table := e.Table(); !slices.Equal(cellsOf(table), want) || !slices.Contains(table.Legend, generatorLegend) {
		t.Errorf("got %q and %q, want %q", cellsOf(table), table.Legend, want)
	}

	for _, line := range cellsOf(e.RegionTables()[0]) {
		if strings.HasPrefix(line, "newest") && !strings.HasSuffix(line, noValue) {
			t.Errorf("the table of the regions has %q", line)
		}
	}

	differences := e.Differences()
	for _, d := range differences {
		if want := map[string]int{"new": 1, "newest": 0}[d.Settings["image"]]; d.Pairs != want || d.DroppedPairs != 2-want {
			t.Errorf("%s of %v has %d pairs and %d dropped ones, want %d of 2", d.Measure, d.Settings, d.Pairs, d.DroppedPairs, want)
		}
	}
	if len(differences) == 0 {
		t.Error("there are no differences")
	}
}

func TestRowsNameASlowGenerator(t *testing.T) {
	test := &v1alpha1.PosTest{}
	test.Status.Steps = []v1alpha1.TestStepStatus{
		{StartTime: &metav1.MicroTime{}, Load: &v1alpha1.TestLoadStatus{GeneratorFellBehind: true}},
		{StartTime: &metav1.MicroTime{}, Load: &v1alpha1.TestLoadStatus{}},
	}

	table, err := csv.NewReader(bytes.NewReader(CSV(nil, RowsOf(test, nil)))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	if i := slices.Index(table[0], "load.generatorFellBehind"); i < 0 || table[1][i] != "true" || table[2][i] != "false" {
		t.Errorf("got %q", table)
	}
}
