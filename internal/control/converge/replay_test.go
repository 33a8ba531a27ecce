package converge_test

import (
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
)

// replayFor lets a node execute some blocks in each minute of an hour, and returns the last step.
func (l *loop) replayFor(name string, blocksPerMinute uint64) (a converge.Actions) {
	v := l.node(name)
	v.CountsForQuorum, v.PodReady, v.Height, v.OldestBlock = false, false, 1, 1

	for range 60 {
		v.Height += blocksPerMinute
		a = l.stepAfter(time.Minute)
	}
	return a
}

func TestNoLimitEndsDuringAReplay(t *testing.T) {
	for blocksPerMinute, isOnTime := range map[uint64]bool{10: true, 0: false} {
		draining := movingLoop(four...)
		if a := draining.replayFor("b", blocksPerMinute); (drainState(a) == "waits") != isOnTime {
			t.Errorf("with %d blocks per minute, the drain is %s", blocksPerMinute, drainState(a))
		}

		moving := movingLoop(four...)
		movesA.check(t, moving)
		place(moving.node("a"), "another host")
		update(moving.node("a"))
		if a := moving.replayFor("a", blocksPerMinute); a.IsMoving() != isOnTime {
			t.Errorf("with %d blocks per minute, the move is on time: %v", blocksPerMinute, a.IsMoving())
		}

		rolling := defaultLoop(four...)
		rolling.placeOf("a").Host.Taints = nil
		outdate(rolling.State)
		update(rolling.node("b"))
		if a := rolling.replayFor("b", blocksPerMinute); len(a.Blockers) > 0 {
			t.Errorf("with %d blocks per minute, the blockers of the rollout are %v", blocksPerMinute, a.Blockers)
		}
	}
}
