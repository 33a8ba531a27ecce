package experiment

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/nettest/transfers"
)

func regionalRun(latencies ...v1alpha1.TestRegionLatency) Run {
	test := &v1alpha1.PosTest{}
	test.Status.Steps = []v1alpha1.TestStepStatus{{Name: "a", StartTime: &metav1.MicroTime{}, LatencyByRegion: latencies}}

	return passedRun(RowsOf(test, nil)...)
}

// The runs have no overall latency, and the regions differ from each other in each of them. Neither decides.
func TestChartShowsADifferenceWithinOneRegion(t *testing.T) {
	seconds := func(n int) metav1.Duration { return metav1.Duration{Duration: time.Duration(n) * time.Second} }
	withTailInJapan := func(p99 int) []Run {
		return []Run{regionalRun(
			v1alpha1.TestRegionLatency{Region: "europe", P50: seconds(1), P99: seconds(2)},
			v1alpha1.TestRegionLatency{Region: "japan", P50: seconds(3), P99: seconds(p99)},
		)}
	}

	e := grid(numbered("x", 2))
	e.Combinations[0].Runs, e.Combinations[1].Runs = withTailInJapan(4), withTailInJapan(5)

	panels, _ := e.RegionPanels()
	var got []bool
	for _, c := range chartsOf(panels) {
		got = append(got, c.ShowsDifference)
	}
	if want := []bool{false, true}; !slices.Equal(got, want) {
		t.Errorf("the charts of p50 and p99 show a difference: %v, want %v", got, want)
	}
}

func TestCombinationsWithDifferentRegions(t *testing.T) {
	ms := func(n int) metav1.Duration { return metav1.Duration{Duration: time.Duration(n) * time.Millisecond} }
	japan := v1alpha1.TestRegionLatency{Region: "japan", Committed: 7, P50: ms(100), P99: ms(200), P99IsLowerBound: true}
	europe := v1alpha1.TestRegionLatency{Region: "europe", Committed: 8, P50: ms(300), P99: ms(400)}
	stopped := v1alpha1.TestRegionLatency{Region: "europe"}

	e := &Experiment{Factors: []Factor{{Name: "x", Values: []string{"1", "2"}}}, Repeats: 2, Combinations: []Combination{
		{Levels: Levels{"1"}, Runs: []Run{regionalRun(japan), regionalRun(japan)}},
		{Levels: Levels{"2"}, Runs: []Run{regionalRun(europe), regionalRun(stopped)}},
	}}

	table := e.Tables()[1]
	want := []string{
		"1 | a | P50 MS | 100 | -", "1 | a | P99 MS | >=200 | -",
		"2 | a | P50 MS | - | 300 in 1 of 2", "2 | a | P99 MS | - | 400 in 1 of 2",
	}
	if got := cellsOf(table); !slices.Equal(got, want) || !slices.Equal(table.Header[3:], []string{"japan", "europe"}) {
		t.Errorf("got %q with %q, want %q", table.Header, got, want)
	}

	if note := ExplainEmptyRegion(1); !slices.Contains(table.Legend, note) || note == ExplainEmptyRegion(transfers.MaxSenders+1) {
		t.Errorf("the legend %q does not say why a region has no latency", table.Legend)
	}

	rows := slices.DeleteFunc(e.Rows("test"), func(r Row) bool { return r.isFinal })
	lines, err := csv.NewReader(bytes.NewReader(CSV(e.Factors, rows))).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	first := slices.Index(lines[0], "latencyByRegion.japan.committed")
	for line, want := range map[int]string{1: "7,0.1,false,0.2,true,,,,,", 3: ",,,,,8,0.3,false,0.4,false", 4: ",,,,,0,,false,,false"} {
		if got := strings.Join(lines[line][first:][:10], ","); got != want {
			t.Errorf("line %d has %s, want %s", line, got, want)
		}
	}

	// A column is named like its field.
	var fields struct {
		LatencyByRegion map[string]map[string]json.RawMessage
	}
	if text, err := json.Marshal(rows[0]); err != nil || json.Unmarshal(text, &fields) != nil {
		t.Fatal(err)
	}
	for i, name := range lines[0][first:][:5] {
		if got := fields.LatencyByRegion["japan"][strings.TrimPrefix(name, "latencyByRegion.japan.")]; string(got) != lines[1][first+i] {
			t.Errorf("%s is %s in JSON, and %s in CSV", name, got, lines[1][first+i])
		}
	}

	if panels, _ := e.RegionPanels(); len(chartsOf(panels)) != 2 || len(panels[0].Lines) != 2 {
		t.Errorf("got the panels %+v, want two charts with a line for each region", panels)
	}
}
