package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/converge"
)

// newTrial returns four validators with the desired template, of which a has just passed its trial.
func newTrial() *loop {
	l := fourValidators()
	l.Spec.Disruption.MinReadySeconds = 60
	for i := range l.Validators {
		l.Validators[i].ReadyFor = time.Minute
	}
	l.node("a").IsReleased = true

	return l
}

func TestTrialLastsUntilTheTemplateHasWorked(t *testing.T) {
	type validator = converge.Validator

	for name, tt := range map[string]struct {
		change             func(a *validator)
		isOnTrial, recheck bool
	}{
		"it has passed":                   {func(*validator) {}, false, false},
		"it is not ready for long enough": {func(a *validator) { a.ReadyFor-- }, true, true},
		"it has not voted":                {func(a *validator) { a.IsUnheard = true }, true, true},
		"it is offline":                   {func(a *validator) { a.CountsForQuorum = false }, true, true},
		"it is down":                      {takeDown, true, false},
		"it is down after its trial": {
			func(a *validator) { a.IsReleased, a.CountsForQuorum, a.PodReady = false, false, false }, false, false,
		},
		"its pod must not end": {func(a *validator) { a.ReadyFor, a.CannotRestart = 0, "no key" }, false, false},
		"it is released now": {
			func(a *validator) { a.IsReleased, a.Applied, a.Pod = false, false, converge.PodOld }, true, false,
		},
		"it is new": {
			func(a *validator) { *a = validator{Name: "a", Key: a.Key, Stake: 9, IsNew: true} }, true, false,
		},
		"it fails after its trial": {func(a *validator) {
			crash(a)
			a.IsReleased = false
		}, true, false},
		"that failure may end": {func(a *validator) {
			crash(a)
			a.IsReleased, a.FailureMayEnd = false, true
		}, false, false},
	} {
		l := newTrial()
		tt.change(l.node("a"))

		want := ""
		if tt.isOnTrial {
			want = "a"
		}
		if a := l.step(); strings.Join(a.Trial, " ") != want || a.Recheck != tt.recheck {
			t.Errorf("%s: got %+v, want the trial of %q and a recheck: %t", name, a, want, tt.recheck)
		}
	}
}

func TestTrialOutlastsHibernation(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*loop)
		want   string
	}{
		"the template has worked":     {noChange, ""},
		"the pod is not ready":        {func(l *loop) { l.node("a").PodReady = false }, "a"},
		"it has not voted":            {func(l *loop) { l.node("a").IsUnheard = true }, "a"},
		"it has the earlier template": {func(l *loop) { l.node("a").Pod = converge.PodOld }, "a"},
		"a lost key explains it": {func(l *loop) {
			takeDown(l.node("a"))
			l.node("a").CannotRestart = "no key"
		}, ""},
		"one is down after its trial": {func(l *loop) { takeDown(l.node("b")) }, ""},
		"it is down during a rollout": {func(l *loop) { l.node("b").PodReady, l.node("d").Applied = false, false }, "b"},
		"a new validator is no rollout": {
			func(l *loop) { l.node("b").PodReady, l.node("d").Applied, l.node("d").IsNew = false, false, true }, "",
		},
		"it has no pod during a rollout": {func(l *loop) { l.node("b").Pod, l.node("d").Applied = converge.PodNone, false }, ""},
		"its pod must not end": {
			func(l *loop) {
				l.node("b").PodReady, l.node("b").VolumeLoss, l.node("d").Applied = false, "no claim", false
			}, "",
		},
	} {
		l := newTrial()
		l.Spec.Hibernate = true
		tt.change(l)

		a := l.step()
		if strings.Join(a.Trial, " ") != tt.want || a.Holds(*l.node("c")) != (tt.want != "") {
			t.Errorf("%s: got %+v, want the trial of %q", name, a, tt.want)
		}
	}
}
