package converge_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
)

func TestIsStale(t *testing.T) {
	written := metav1.Unix(1_000_000, 0)

	for name, tt := range map[string]struct {
		age       time.Duration
		hibernate bool
		phase     v1alpha1.Phase
		want      bool
	}{
		"new":               {},
		"at the limit":      {age: 30 * time.Second},
		"old":               {age: 31 * time.Second, want: true},
		"in the future":     {age: -time.Second, want: true},
		"suspended":         {age: time.Hour, hibernate: true, phase: v1alpha1.PhaseHibernated},
		"not suspended yet": {age: time.Hour, hibernate: true, phase: v1alpha1.PhaseRunning, want: true},
		"not resumed yet":   {age: time.Hour, phase: v1alpha1.PhaseHibernated, want: true},
	} {
		n := &v1alpha1.PosNetwork{
			Spec:   v1alpha1.PosNetworkSpec{Hibernate: tt.hibernate},
			Status: v1alpha1.PosNetworkStatus{Phase: tt.phase, LastHeartbeatTime: &written},
		}
		if got := converge.IsStale(n, written.Add(tt.age)); got != tt.want {
			t.Errorf("%s: got %v, want %v", name, got, tt.want)
		}
	}

	if converge.IsStale(&v1alpha1.PosNetwork{}, written.Time) {
		t.Error("a status without a heartbeat is stale")
	}
}
