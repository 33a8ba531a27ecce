package experiment

import (
	"reflect"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestRowsHaveTheNumbersOfTheirSteps(t *testing.T) {
	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{
		Measures: map[string]string{"share": "1.0", "count": "1", "broken": "1 / 0"},
		Steps:    []v1alpha1.TestStep{{Name: "calm"}, {Name: "outage", Stop: []string{"alice"}}},
	}}
	test.Status.Steps = []v1alpha1.TestStepStatus{
		{
			Name: "calm", StartTime: &metav1.MicroTime{}, Duration: metav1.Duration{Duration: 20 * time.Second},
			FromHeight: 3, Height: 13, MaxRound: 2, FailedRounds: 5, BlockSpan: metav1.Duration{Duration: 18 * time.Second},
			Finality: &v1alpha1.TestFinality{P50: metav1.Duration{Duration: time.Second / 4}, P99: metav1.Duration{Duration: 3 * time.Second}},
			Measures: map[string]string{"share": "0.25", "count": "1e+06"},
			Load:     &v1alpha1.TestLoadStatus{Sent: 170, Committed: 160, CommittedInStep: new(int64(150)), Waiting: 11},
		},
		{Name: "outage", StartTime: &metav1.MicroTime{}, Load: &v1alpha1.TestLoadStatus{CommittedInStep: new(int64)}},
		{Name: "final check"},
	}

	rows := RowsOf(test, nil)
	want := Row{
		Step: "calm", Seconds: 20, Blocks: 10, MaxRound: 2, FailedRounds: 5, Missed: map[string]int64{},
		Load:     &Load{Sent: 170, Committed: 160, Waiting: 11, PerSecond: new(7.5)},
		Measures: map[string]float64{"share": 0.25, "count": 1e6},
		Finality: &Finality{P50Seconds: 0.25, P99Seconds: 3}, BlockTimeSeconds: new(2.0),

		isMeasured: true, measureNames: []string{"broken", "count", "share"},
	}
	if !reflect.DeepEqual(rows[0], want) {
		t.Errorf("got %+v, want %+v", rows[0], want)
	}

	if outage := rows[1]; !outage.hasFaults || outage.hasRate() || outage.isFinal {
		t.Errorf("a step of length 0 with a fault has the row %+v", outage)
	}
	if final := rows[2]; final.hasFaults || !final.isFinal {
		t.Errorf("the final check has the row %+v", final)
	}
}

func TestUplinkTableNamesTheMostFrequentNode(t *testing.T) {
	run := func(node string, percent float64) Run {
		row := measured("a", 50, nil)
		row.BusiestUplink = &Uplink{Node: node, UsedPercent: percent, LongestWaitSeconds: 0.25}
		return passedRun(row)
	}

	e := grid(Factor{Name: "line", Values: []string{"none", "equal", "slow"}})
	e.Combinations[0].Runs = []Run{passedRun(measured("a", 50, nil))}
	e.Combinations[1].Runs = []Run{run("ann", 30), run("bob", 10), run("bob", 20)}
	e.Combinations[2].Runs = []Run{run("eve", 90)}

	want := []string{"equal | a | bob in 2 of 3 | 20.0 (10.0-30.0) | 250", "slow | a | eve | 90.0 | 250"}
	if got := cellsOf(e.Uplinks()); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
