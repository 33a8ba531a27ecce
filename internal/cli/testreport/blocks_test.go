package testreport

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestBlockTableClaimsOnlyWhatWasMeasured(t *testing.T) {
	seconds := func(n int) metav1.Duration { return metav1.Duration{Duration: time.Duration(n) * time.Second} }

	test := &v1alpha1.PosTest{Spec: v1alpha1.PosTestSpec{Steps: make([]v1alpha1.TestStep, 4)}}
	test.Status.Steps = []v1alpha1.TestStepStatus{
		{
			Name: "calm", Duration: seconds(20), Height: 5, BlockSpan: seconds(16),
			Finality: &v1alpha1.TestFinality{P50: seconds(1), P99: seconds(3)},
		},
		{Name: "halt", Duration: seconds(20), Height: 1, InFlight: 1},
		{Name: "synced", Duration: seconds(20), Height: 4, BlockSpan: seconds(15)},
		{Name: "skewed", Duration: seconds(20), Height: 1, Finality: &v1alpha1.TestFinality{ClocksDiffer: true}},
		{Name: "final check", Duration: seconds(20), Height: 1},
	}

	const want = "[[calm 4s 1s 3s] [synced 5s - -] [skewed - clocks differ clocks differ]]"
	if got := fmt.Sprint(newBlockTable(test).Rows); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
