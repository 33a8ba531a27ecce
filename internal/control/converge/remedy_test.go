package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/node/health/liveness"
)

func (l *loop) stopNodes(names ...string) {
	for _, name := range names {
		takeDown(l.node(name))
		l.node(name).IsStopped = true
	}
}

// commitRemoval lets d leave at the end of the epoch, which is seven blocks away.
func (l *loop) commitRemoval() {
	l.setStake("d", 0)
	l.pool("d").ConfiguredStake = 0
	l.Chain.Staking.Head = 13
	l.Chain.Staking.EpochEnd = 20
}

func TestRemedies(t *testing.T) {
	const none = "no remedy"

	for name, tt := range map[string]struct {
		change func(*loop)
		want   string
	}{
		"no edit on a halted chain": {func(l *loop) { l.stopNodes("a", "b") }, none},
		"a record":                  {func(l *loop) { l.setStake("d", 10) }, `"posnet mine 2"`},
		"the end of the epoch":      {(*loop).commitRemoval, `"posnet mine 9"`},
		"a paused network": {func(l *loop) {
			l.setStake("d", 10)
			l.Spec.Paused = true
		}, none},
		"a stopped validator that is not needed": {func(l *loop) {
			l.commitRemoval()
			l.stopNodes("d")
		}, `"posnet mine 9"`},
		"an epoch that awaits a stopped validator": {func(l *loop) {
			l.commitRemoval()
			l.stopNodes("a")
			l.Chain.Staking.Awaited = []string{"a"}
		}, `"posnet start a"`},
		"a large stake for a stopped validator": {func(l *loop) {
			l.setStake("d", 900)
			l.stopNodes("d")
		}, `"posnet start d"`},
		"no quorum": {func(l *loop) {
			l.setStake("d", 10)
			l.stopNodes("a", "b")
		}, `"posnet start a" and "posnet start b"`},
		"the stopped validator that leaves is not needed": {func(l *loop) {
			l.setStake("d", 0)
			l.stopNodes("c", "d")
		}, `"posnet start c"`},
		"those that leave are needed": {func(l *loop) {
			l.setStake("c", 0)
			l.setStake("d", 0)
			l.stopNodes("b", "c", "d")
		}, `"posnet start b" and "posnet start c" and "posnet start d"`},
		"no quorum under a fault": {func(l *loop) {
			l.setStake("d", 10)
			l.stopNodes("a", "b")
			l.HasFaults = true
		}, `"posnet fault clear"`},
		"a cluster has no command start": {func(l *loop) {
			l.setStake("d", 10)
			l.stopNodes("a", "b")
			l.policy = converge.Cluster
		}, `"kubectl posnet status"`},
		"a second edit before the first vote": {func(l *loop) {
			l.policy = converge.Cluster
			l.restartFirst(liveness.Standing{CountsForQuorum: true, IsUnheard: true})
			outdate(l.State)
			l.setStake("b", 8)
			l.pool("b").ConfiguredStake = 8
			l.pool("b").OwnStake = 8
			l.pool("b").EffectiveStake = 8
			l.pool("b").NextStake = 8 // so that b is the next one
		}, `"kubectl posnet mine 2"`},
		"a restarted validator that a partition keeps from catching up": {func(l *loop) {
			l.restartFirst(liveness.Standing{})
			l.HasFaults = true
		}, `"posnet fault clear"`},
		"the last restart under a partition": {func(l *loop) {
			l.restartFirst(liveness.Standing{})
			for i := range l.Validators {
				update(&l.Validators[i])
			}
			l.HasFaults = true
		}, `"posnet fault clear"`},
		"a slow restart without a fault": {func(l *loop) { l.restartFirst(liveness.Standing{}) }, none},
		"a restarted validator under a fault": {func(l *loop) {
			l.restartFirst(liveness.Standing{State: liveness.Withholding})
			l.HasFaults = true
		}, `"posnet fault clear"`},
	} {
		l := newLoop(9, 9, 9, 9)
		l.policy = converge.Local
		tt.change(l)

		l.step()
		if early := l.stepAfter(5*time.Second - 1); strings.Contains(strings.Join(early.Progress, "; "), "posnet ") {
			t.Errorf("%s: a short wait has a remedy: %q", name, early.Progress)
		}

		progress := strings.Join(l.stepAfter(1).Progress, "; ")
		_, remedy, hasRemedy := strings.Cut(progress, " run ")
		if !hasRemedy {
			remedy = none
		}
		if remedy != tt.want {
			t.Errorf("%s: got %q, want %s", name, progress, tt.want)
		}
	}
}

// restartFirst begins a rollout, whose first validator comes back with a standing.
func (l *loop) restartFirst(standing liveness.Standing) {
	outdate(l.State)
	l.step()

	a := l.node("a")
	*a = a.WithStanding(standing)
	update(a)
}

func TestFirstVoteDuringLongInterval(t *testing.T) {
	waiting := liveness.Standing{CountsForQuorum: true, IsUnheard: true, AwaitsInterval: true}
	silent := liveness.Standing{State: liveness.Silent, IsUnheard: true, AwaitsInterval: true}

	for name, tt := range map[string]struct {
		policy   converge.Policy
		standing liveness.Standing
		elapsed  time.Duration
		blocks   uint64
		want     outcome
	}{
		"a laptop waits for a moment":    {converge.Local, waiting, 5*time.Second - 1, 0, outcome{progress: "no vote of a"}},
		"and then continues":             {converge.Local, waiting, 5 * time.Second, 0, outcome{release: "b"}},
		"unless blocks come":             {converge.Local, waiting, time.Minute, 1, outcome{progress: "no vote of a"}},
		"or the validator is silent":     {converge.Local, silent, time.Minute, 0, outcome{blocker: "no votes of it"}},
		"a cluster waits for any length": {converge.Cluster, waiting, time.Hour, 0, outcome{progress: "kubectl posnet mine"}},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLoop(9, 9, 9, 9)
			l.policy = tt.policy
			l.restartFirst(tt.standing)
			l.step()

			l.Chain.Set.Height += tt.blocks
			tt.want.check(t, l.stepAfter(tt.elapsed))
		})
	}
}
