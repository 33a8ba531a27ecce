package converge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

// longRollout returns seven validators with an earlier template. Their stakes rise from a to g, and two can be down.
func longRollout() *loop {
	l := newLoop(20, 21, 22, 23, 24, 25, 26)
	outdate(l.State)

	return l
}

func TestOrderOfRestarts(t *testing.T) {
	stepCases{
		"the least stake first":       {noChange, outcome{release: "a", progress: "0 of 7"}},
		"a new one needs none":        {func(l *loop) { l.node("a").IsNew = true }, outcome{release: "b", progress: "0 of 6"}},
		"one that cannot start, last": {func(l *loop) { l.node("a").CannotRestart = "no key" }, outcome{release: "b"}},
		"a ready pod that is offline": {func(l *loop) { l.node("g").CountsForQuorum = false }, outcome{release: "g"}},
		"not one that may count": {
			func(l *loop) { l.node("g").CountsForQuorum, l.node("g").Unknown = false, true }, outcome{release: "a"},
		},
		"one that is down, before a ready pod": {func(l *loop) {
			l.node("a").CountsForQuorum = false
			takeDown(l.node("g"))
		}, outcome{release: "g"}},
		"one that is down after its release, before all": {func(l *loop) {
			takeDown(l.node("a"))
			takeDown(l.node("g"))
			l.node("g").IsReleased = true
		}, outcome{release: "g"}},
		"not one that counts after its release": {func(l *loop) { l.node("g").IsReleased = true }, outcome{release: "a"}},
	}.run(t, longRollout)
}

// In each case, only a has an earlier template.
func TestLastRestart(t *testing.T) {
	stepCases{
		"its key is lost": {
			func(l *loop) { l.node("a").CannotRestart = "no key" },
			outcome{blocker: "a is not restarted, because it could not start again: no key"},
		},
		"its claim is deleted": {
			func(l *loop) { l.node("a").VolumeLoss = "no claim" },
			outcome{blocker: "a is not restarted, because it would lose its volume: no claim"},
		},
		"another one is jailed": {func(l *loop) { jailLast(l.State) }, outcome{progress: "Waiting for jail terms to end"}},
		"the stakes are unknown": {
			func(l *loop) { l.Chain = nil }, outcome{progress: "waiting for a node to report the stakes"},
		},
		"they are unknown, and it is down": {func(l *loop) {
			l.Chain = nil
			takeDown(l.node("a"))
		}, outcome{release: "a"}},
		"they are unknown on a laptop": {func(l *loop) { l.Chain, l.policy = nil, converge.Local }, outcome{release: "a"}},
		"nothing postpones it":         {func(l *loop) { l.Postpone = func() (string, bool) { return "unused", false } }, outcome{release: "a"}},
		"one that is down is not postponed": {func(l *loop) {
			l.Postpone = func() (string, bool) { return "waiting for its turn", true }
			takeDown(l.node("a"))
		}, outcome{release: "a"}},
		"a pause blocks nothing": {func(l *loop) { l.node("a").CannotRestart, l.Spec.Paused = "no key", true }, outcome{}},
	}.run(t, func() *loop {
		l := fourValidators()
		l.node("a").Applied, l.node("a").Pod = false, converge.PodOld
		return l
	})
}

func TestPostponedRestartPausesNoChain(t *testing.T) {
	l := newLoop(9)
	outdate(l.State)
	*l.Spec.Disruption.AllowQuorumLoss = true

	for reason, want := range map[string]string{"": "a", "waiting for its turn": ""} {
		l.Postpone = func() (string, bool) { return reason, reason != "" }
		if a := l.step(); a.ChainPausedBy != want || !a.IsRollingOut {
			t.Errorf("with the reason %q, got %+v", reason, a)
		}
	}
}

func TestUpdatedPodMustStayReady(t *testing.T) {
	l := pendingRollout()
	l.Spec.Disruption.MinReadySeconds = 60
	a := l.node("a")
	update(a)

	a.PodReady = false
	if got := l.step().Progress; !slices.Equal(got, []string{"1 of 4 validators have the new template; waiting for a"}) {
		t.Errorf("before the pod is ready, the status says %q", got)
	}

	a.PodReady, a.ReadyFor = true, time.Minute-1
	outcome{progress: "waiting for a to be ready for 1m0s"}.check(t, l.step())

	a.ReadyFor = time.Minute
	outcome{release: "b"}.check(t, l.step())
}

// In each case, all StatefulSets have the desired template, and a is down.
func TestRolloutEndsWithTheLastOldPod(t *testing.T) {
	for name, tt := range map[string]struct {
		pod               converge.PodState
		volumeLoss        string
		progress, deleted string
	}{
		"an old pod":           {pod: converge.PodOld, progress: "all validators have the new template; restarting a", deleted: "a"},
		"it has the only data": {pod: converge.PodOld, volumeLoss: "no claim", progress: "restarting a"},
		"an unknown pod":       {pod: converge.PodUnknown, progress: "restarting a"},
		"no pod":               {pod: converge.PodNone},
		"a new pod":            {pod: converge.PodCurrent},
	} {
		l := fourValidators()
		takeDown(l.node("a"))
		l.node("a").Pod, l.node("a").VolumeLoss = tt.pod, tt.volumeLoss

		a := l.step()
		isReported := matches(strings.Join(a.Progress, "; "), tt.progress) && a.IsRollingOut == (tt.progress != "")
		if !isReported || strings.Join(a.Delete, " ") != tt.deleted {
			t.Errorf("%s: got %+v", name, a)
		}
	}
}

// In each case, a is on trial and does not count yet. The pod of g does not start with the earlier template.
func TestStuckPodGetsOnlyATemplateThatIsNotInDoubt(t *testing.T) {
	const stuck = "g crashes"

	stepCases{
		"a has been ready for long enough": {noChange, outcome{release: "g"}},
		"a is not ready for long enough":   {func(l *loop) { l.node("a").ReadyFor-- }, outcome{}},
		"a does not run":                   {func(l *loop) { l.node("a").PodRunning = false }, outcome{}},
		"a has its old pod":                {func(l *loop) { l.node("a").Pod = converge.PodOld }, outcome{}},
		"a is not on trial": {
			func(l *loop) { l.node("a").PodRunning, l.node("a").IsReleased = false, false }, outcome{release: "g"},
		},
		"an edit has ended the trial of a early": {
			func(l *loop) { l.node("a").ReadyFor, l.node("a").IsReleased = time.Second, false }, outcome{},
		},
		"a lacks its key": {
			func(l *loop) { l.node("a").PodRunning, l.node("a").CannotRestart = false, "no key" }, outcome{release: "g"},
		},
		"g is on trial, too":      {func(l *loop) { l.node("a").PodRunning, l.node("g").IsReleased = false, true }, outcome{release: "g"}},
		"g has lost its host":     {func(l *loop) { l.node("g").Failure.Reason = conditions.ReasonNodeLost }, outcome{blocker: stuck}},
		"g would lose its volume": {func(l *loop) { l.node("g").VolumeLoss = "no claim" }, outcome{blocker: "no claim"}},
	}.run(t, func() *loop {
		l := longRollout()
		l.Spec.Disruption.MinReadySeconds = 60
		crash(l.node("g"))

		a := l.node("a")
		update(a)
		a.IsReleased, a.CountsForQuorum, a.ReadyFor = true, false, time.Minute
		return l
	})
}

func TestWhichStatefulSetsGetTheTemplate(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*loop)
		want   string
	}{
		"the released one": {noChange, "a"},
		"a new one, too":   {func(l *loop) { l.node("g").IsNew = true }, "a g"},
		"none that waits":  {func(l *loop) { l.Chain = nil }, ""},
		"one that waits, if its pod is held and may have the template already": {
			func(l *loop) { l.Chain, l.node("a").IsPodHeld, l.node("b").IsPodHeld = nil, true, true }, "a",
		},
		"all, in a hibernation": {func(l *loop) { l.Spec.Hibernate = true }, "a b c d e f g"},
	} {
		l := longRollout()
		tt.change(l)

		a := l.step()
		var got []string
		for _, v := range l.Validators {
			if !a.Holds(v) {
				got = append(got, v.Name)
			}
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}
