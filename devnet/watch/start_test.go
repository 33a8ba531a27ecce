package watch

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestHasStarted(t *testing.T) {
	for name, tt := range map[string]struct {
		online, nodes int
		elapsed       time.Duration
		want          bool
	}{
		"all are online":                  {2, 2, 0, true},
		"one is online at the timeout":    {1, 2, 10 * time.Second, false},
		"one is online after the timeout": {1, 2, 10*time.Second + 1, true},
		"none is online":                  {0, 2, time.Hour, false},
		"there are no nodes":              {0, 0, time.Hour, false},
	} {
		s := &Snapshot{Network: Network{Nodes: make([]Node, tt.nodes)}}
		for i := range tt.nodes {
			s.Status.ValidatorStatuses = append(s.Status.ValidatorStatuses, v1alpha1.ValidatorStatus{Online: i < tt.online})
		}

		if got := hasStarted(s, tt.elapsed); got != tt.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
