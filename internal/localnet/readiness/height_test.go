package readiness

import (
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/watch"
)

func TestHeightGoal(t *testing.T) {
	degrade := func(s *watch.Snapshot) { s.Status.Phase = v1alpha1.PhaseDegraded }

	for name, tt := range map[string]struct {
		goal               uint64
		change             func(*watch.Snapshot) // of a running network at height 5
		later              time.Duration         // from the first poll to the second
		isDone, wasReached bool
	}{
		"it has the height":        {5, func(*watch.Snapshot) {}, 0, true, true},
		"there is no goal":         {0, func(*watch.Snapshot) {}, time.Hour, false, false},
		"it is starting":           {5, func(s *watch.Snapshot) { s.Starting = true }, time.Hour, false, false},
		"the chain lacks a block":  {5, func(s *watch.Snapshot) { s.Status.Height = 4 }, time.Hour, false, false},
		"a node lacks a block":     {5, func(s *watch.Snapshot) { s.Status.ValidatorStatuses[0].Height = 4 }, time.Hour, false, false},
		"an offline node lacks it": {5, func(s *watch.Snapshot) { s.Status.ValidatorStatuses[0] = v1alpha1.ValidatorStatus{} }, 0, true, true},
		"it is paused":             {5, func(s *watch.Snapshot) { s.Status.Phase = v1alpha1.PhasePaused }, 0, true, true},
		"it may become healthy":    {5, degrade, 3*time.Second - 1, false, true},
		"it had time for that":     {5, degrade, 3 * time.Second, true, true},
	} {
		s := &watch.Snapshot{Status: v1alpha1.PosNetworkStatus{
			Phase: v1alpha1.PhaseRunning, Height: 5, ValidatorStatuses: []v1alpha1.ValidatorStatus{{Online: true, Height: 5}},
		}}
		tt.change(s)

		g := HeightGoal{Height: tt.goal}
		g.Observe(s, start)
		if isDone := g.Observe(s, start.Add(tt.later)); isDone != tt.isDone || g.WasReached() != tt.wasReached {
			t.Errorf("%s: done is %v, reached is %v", name, isDone, g.WasReached())
		}
	}
}
