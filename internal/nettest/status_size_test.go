package nettest_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/testkits/limitstest"
	"github.com/posnet/posnet/internal/testkits/suitetest"
)

// The most steps, measures, nodes and regions fit into a cluster, with the longest names. Only a large spec can use up the rest.
func TestLargestStatusCanBeStored(t *testing.T) {
	suitetest.Long(t)
	const nodes, regions, stake = 100, 38, (1 << 53) / 100
	const maxStepBytes = 32 << 10

	limits := limitstest.Figures(t, "`PosTest`")
	maxBytes, steps, measures := limits[1], limits[2], limits[3]

	rule := fmt.Sprintf("%q", "blocks >= 0 && '"+strings.Repeat("x", 200)+"' != ''")
	spec := "load: {rate: 10000}\nalways: " + rule + "\nmeasures:\n"
	for i := range measures {
		spec += fmt.Sprintf("  m%031d: 1.0 / 3.0\n", i)
	}
	spec += "steps:\n"
	for i := range steps {
		spec += fmt.Sprintf("- {name: s%063d, until: %s, always: %[2]s, after: %[2]s}\n", i, rule)
	}

	n := newNetwork(t, spec)
	n.Spec.Validators, n.Status.ValidatorStatuses, n.Status.TotalStake = nil, nil, nodes*stake
	for i := range nodes {
		name := fmt.Sprintf("v%026d", i)
		n.Spec.Validators = append(n.Spec.Validators, v1alpha1.Validator{Name: name, Stake: stake, Region: fmt.Sprintf("r%023d", i%regions)})
		n.Status.ValidatorStatuses = append(n.Status.ValidatorStatuses,
			v1alpha1.ValidatorStatus{Name: name, Stake: stake, EffectiveStake: stake, Online: true})
	}
	n.interval = pollInterval
	if verdict := n.run(t); !strings.HasPrefix(verdict, "Passed") {
		t.Fatal(verdict)
	}

	status := &n.test.Status
	last := status.Steps[steps-1]
	if len(last.Stake) != nodes || len(last.LatencyByRegion) != regions || len(last.Measures) != measures {
		t.Fatalf("the last step is %+v", last)
	}
	lengthen(status)

	if stored := jsonBytes(t, n.test); stored > maxBytes {
		t.Errorf("the test has %d KiB, so the operator would end it at %d KiB", stored>>10, maxBytes>>10)
	}
	if step := jsonBytes(t, status.Steps[0]); step > maxStepBytes {
		t.Errorf("a step has %d KiB: review the margin of maxStoredTestBytes in controllers/internal/speclimits", step>>10)
	}
}

func jsonBytes(t *testing.T, value any) int {
	t.Helper()

	text, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%T has %d KiB", value, len(text)>>10)

	return len(text)
}

// lengthen gives a status the numbers of steps that last for days, in which each node wins, misses and is offline.
func lengthen(status *v1alpha1.PosTestStatus) {
	var names []string
	turns := map[string]int64{}
	for _, n := range status.Nodes {
		names, turns[n.Name] = append(names, n.Name), 99_999
	}

	latency := metav1.Duration{Duration: 12_345_678_901 * time.Nanosecond}
	for i := range status.Steps {
		s := &status.Steps[i]
		s.Won, s.Missed = turns, turns
		s.Finality = &v1alpha1.TestFinality{Blocks: 99_999_999, P50: latency, P99: latency}
		s.BusiestUplink = &v1alpha1.TestUplink{Node: names[0], BusyTime: latency, Period: latency, LongestWait: latency}

		for j, l := range s.LatencyByRegion {
			s.LatencyByRegion[j] = v1alpha1.TestRegionLatency{
				Region: l.Region, Committed: 99_999_999, P50: latency, P99: latency, P50IsLowerBound: true, P99IsLowerBound: true,
			}
		}
	}

	const histogramBytes = 2 * 3000 // of the current step and of spec.always, each with 1000 full buckets
	status.Steps[1].Finality.Histogram = make([]byte, histogramBytes)

	at := *status.StartTime // a running test has the counters
	uplink := v1alpha1.TestUplinkCounters{Since: at, Time: at, TotalBusyTime: latency, BusyTime: latency, LongestWait: latency}
	status.Network.Counters = map[string]v1alpha1.TestNodeCounters{}

	for i := range status.Nodes {
		status.Network.Counters[names[i]] = v1alpha1.TestNodeCounters{Uplink: uplink}
		status.Nodes[i].ReplicaOf = names[i]
	}

	for i := range status.Timeline {
		status.Timeline[i].Won, status.Timeline[i].Offline = turns, names
	}
}
