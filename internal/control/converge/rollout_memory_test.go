package converge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/health/liveness"
)

// In each case, a was released in the previous step.
func TestLaptopWaitsForThePreviousRestart(t *testing.T) {
	const timeout = 15 * time.Second
	waits, continues := outcome{progress: "1 of 4 validators have the new configuration; waiting for a"}, outcome{release: "b"}
	counting := liveness.Standing{CountsForQuorum: true}

	for name, tt := range map[string]struct {
		standing                liveness.Standing
		isOldProcess, isStopped bool
		elapsed                 time.Duration
		want                    outcome
	}{
		"it is back":              {standing: counting, want: continues},
		"the old process counts":  {standing: counting, isOldProcess: true, want: waits},
		"it is offline":           {elapsed: timeout - 1, want: waits},
		"its time is up":          {elapsed: timeout, want: continues},
		"the user has stopped it": {isStopped: true, want: outcome{release: "b", stop: "a"}},
		"it owes its first vote": {
			standing: liveness.Standing{CountsForQuorum: true, IsUnheard: true}, elapsed: timeout,
			want: outcome{progress: "no vote of a has arrived"},
		},
		"its votes do not arrive": {
			standing: liveness.Standing{State: liveness.Silent, IsUnheard: true}, elapsed: timeout,
			want: outcome{blocker: "a runs with the new configuration, but its peers receive no votes of it"},
		},
		"the votes of the old process did not": {
			standing: liveness.Standing{State: liveness.Silent, IsUnheard: true}, isOldProcess: true, elapsed: timeout, want: continues,
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := pendingRollout()
			l.policy = converge.Local
			outcome{release: "a"}.check(t, l.step())

			a := l.node("a")
			*a = a.WithStanding(tt.standing)
			a.Applied, a.IsStopped = true, tt.isStopped
			if !tt.isOldProcess {
				update(a)
			}

			actions := l.stepAfter(tt.elapsed)
			tt.want.check(t, actions)
			if progress := strings.Join(actions.Progress, "; "); strings.Contains(progress, "to be ready") {
				t.Errorf("a laptop has no readiness, but the status says %q", progress)
			}
		})
	}
}

func TestLaptopWaitsForNoRestartOfANodeThatWasDown(t *testing.T) {
	l := pendingRollout()
	l.policy = converge.Local
	takeDown(l.node("a"))
	outcome{release: "a"}.check(t, l.step())

	update(l.node("a"))
	outcome{release: "b"}.check(t, l.step())
}

// The view of the operator does not show yet that it has released a.
func TestOutdatedViewReleasesNoSecondValidator(t *testing.T) {
	l := longRollout()
	outcome{release: "a"}.check(t, l.step())

	takeDown(l.node("g"))
	outcome{release: "a"}.check(t, l.step())
}

// In each case, the full node e gets stake and a new template with one edit. The next view shows the desired template.
func TestEndingPodGetsNoStake(t *testing.T) {
	waits, joins := outcome{progress: "e joins with a stake of 9 once caught up"}, outcome{records: "e 9"}

	for name, tt := range map[string]struct {
		isNewPod, wasPaused bool
		elapsed             time.Duration
		want                outcome
	}{
		"the pod was replaced":      {isNewPod: true, want: joins},
		"it may still end":          {elapsed: time.Minute - 1, want: waits},
		"it has lasted a minute":    {elapsed: time.Minute, want: joins},
		"a pause has released none": {wasPaused: true, want: joins},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(9, 9, 9, 9, 0)
			l.Spec.Paused = tt.wasPaused
			l.setStake("e", 9)

			e := l.node("e")
			e.Applied, e.Pod = false, converge.PodOld
			if a := l.step(); !slices.Equal(a.Release, []string{"e"}) || len(a.Records) > 0 {
				t.Errorf("the first step is %+v", a)
			}

			l.Spec.Paused = false
			e.Applied, e.Pod = true, converge.PodCurrent
			if tt.isNewPod {
				update(e)
			}
			tt.want.check(t, l.stepAfter(tt.elapsed))
		})
	}
}

func TestOldPodOfUpdatedStatefulSetGetsNoStake(t *testing.T) {
	l := newLoop(9, 9, 9, 9, 0)
	l.setStake("e", 9)
	l.node("e").Pod = converge.PodOld

	outcome{progress: "e joins with a stake of 9 once caught up"}.check(t, l.step())
}

func TestWaitForValidatorsBlocksAfterFifteenMinutes(t *testing.T) {
	for name, tt := range map[string]struct {
		set     func(l *loop, waits bool)
		message string
	}{
		"too few are online": {
			func(l *loop, waits bool) { l.node("b").CountsForQuorum, l.node("c").CountsForQuorum = !waits, !waits },
			"Waiting for more validators to be online. To restart all at once, set spec.hibernate",
		},
		"a first vote is missing": {
			func(l *loop, waits bool) {
				update(l.node("a"))
				l.node("a").IsUnheard = waits
			},
			"no vote of a has arrived yet",
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := pendingRollout()
			l.Postpone = func() (string, bool) { return "waiting for its turn", true }

			// An earlier wait does not count.
			tt.set(l, true)
			l.step()
			tt.set(l, false)
			l.stepAfter(time.Minute)

			tt.set(l, true)
			l.step()
			outcome{}.check(t, l.stepAfter(15*time.Minute-1))
			outcome{blocker: tt.message}.check(t, l.stepAfter(1))
		})
	}
}

func TestOldPodGetsStakeWhileItWaitsForItsTurn(t *testing.T) {
	l := newLoop(9, 9, 9, 9, 0)
	l.setStake("e", 9)
	l.node("e").Applied, l.node("e").Pod = false, converge.PodOld
	l.node("a").PodReady = false

	outcome{records: "e 9", progress: "waiting for a"}.check(t, l.step())
}
