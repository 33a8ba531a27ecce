package readiness

import (
	"slices"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/localnet/watch"
)

// settleTimeout is the additional time for a network at its goal to become healthy.
const settleTimeout = 3 * time.Second

// HeightGoal decides when a run with --until has succeeded.
type HeightGoal struct {
	Height uint64 // see localnet.RunOptions.UntilHeight

	wasReached bool
	reachedAt  time.Time
}

// Observe records a poll. The run is done if the network has the height and is healthy, or had time to become so.
func (g *HeightGoal) Observe(s *watch.Snapshot, now time.Time) (isDone bool) {
	if g.Height == 0 || s.Starting || !hasReachedHeight(s, int64(g.Height)) {
		return false
	}
	if !g.wasReached {
		g.wasReached = true
		g.reachedAt = now
	}

	isHealthy := s.Status.Phase == v1alpha1.PhaseRunning || s.Status.Phase == v1alpha1.PhasePaused

	return isHealthy || now.Sub(g.reachedAt) >= settleTimeout
}

// WasReached reports whether all running nodes had the height at any poll. The timeout of the run is then no error.
func (g *HeightGoal) WasReached() bool { return g.wasReached }

// hasReachedHeight reports whether the chain and all running nodes have a height.
func hasReachedHeight(s *watch.Snapshot, height int64) bool {
	isBehind := func(v v1alpha1.ValidatorStatus) bool { return v.Online && v.Height < height }

	return s.Status.Height >= height && !slices.ContainsFunc(s.Status.ValidatorStatuses, isBehind)
}
