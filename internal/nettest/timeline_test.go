package nettest

import (
	"reflect"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestTimelineDoublesItsPeriodAtItsLimit(t *testing.T) {
	for _, tt := range []struct{ nodes, observations, want int }{
		{0, 1, 1},
		{4, 200, 200},
		{4, 201, 101},
		{100, 40, 40}, // 4000 names
		{100, 41, 21},
		{100, 81, 21},
		{5000, 9, 1},
	} {
		status := viewOf("").status
		status.Nodes = make([]v1alpha1.TestedNode, tt.nodes)
		for i := range tt.observations {
			addSample(status, v1alpha1.TestSample{Time: viewTime(time.Duration(i) * 500 * time.Millisecond)})
		}

		if got := len(status.Timeline); got != tt.want {
			t.Errorf("%d observations of %d nodes make %d samples, want %d", tt.observations, tt.nodes, got, tt.want)
		}
	}
}

func TestTimelineMergesAPeriodIntoItsSumsAndWorstValues(t *testing.T) {
	seconds := func(n int) metav1.Duration { return metav1.Duration{Duration: time.Duration(n) * time.Second} }
	status := viewOf("").status

	addSample(status, v1alpha1.TestSample{
		Time: viewTime(0), Height: 11, FailedRounds: 1, Committed: 10, P50: seconds(1), P99: seconds(9),
		Won: map[string]int64{"alice": 1}, Offline: []string{"dave"},
	})
	addSample(status, v1alpha1.TestSample{
		Time: viewTime(100 * time.Millisecond), Height: 13, FailedRounds: 2, Committed: 5, P50: seconds(3), P99: seconds(4),
		Won: map[string]int64{"alice": 1, "bob": 1}, Offline: []string{"carol", "dave"}, ConnectedStake: 70, TotalStake: 80,
	})
	addSample(status, v1alpha1.TestSample{Time: viewTime(200 * time.Millisecond), Height: 13, ConnectedStake: 75, TotalStake: 100})
	addSample(status, v1alpha1.TestSample{Time: viewTime(499 * time.Millisecond), Height: 14, ConnectedStake: 30, TotalStake: 40})

	want := []v1alpha1.TestSample{{
		Time: viewTime(499 * time.Millisecond), Height: 14, FailedRounds: 3, Committed: 15, P50: seconds(3), P99: seconds(9),
		Won: map[string]int64{"alice": 2, "bob": 1}, Offline: []string{"dave", "carol"}, ConnectedStake: 75, TotalStake: 100,
	}}
	if !reflect.DeepEqual(status.Timeline, want) {
		t.Errorf("got %+v, want %+v", status.Timeline, want)
	}
}
