package converge_test

import (
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
)

func TestEachCauseBlocksOnce(t *testing.T) {
	fail := func(v *converge.Validator, message string) {
		v.Applied, v.Pod = true, converge.PodCurrent
		v.CountsForQuorum, v.PodReady, v.PodRunning = false, false, false
		v.Failure.Message = message
	}

	for name, tt := range map[string]struct {
		change func(*converge.State)
		want   int
	}{
		"one message contains another": {want: 2, change: func(s *converge.State) {
			fail(&s.Validators[0], "no image v10")
			fail(&s.Validators[1], "no image v1")
		}},
		"a common cause": {want: 1, change: func(s *converge.State) {
			fail(&s.Validators[0], "no quota")
			fail(&s.Validators[1], "no quota")
		}},
		"a failed rollout": {want: 1, change: func(s *converge.State) {
			outdate(s)
			fail(&s.Validators[0], "no image")
		}},
		"a refused restart": {want: 1, change: func(s *converge.State) {
			v := &s.Validators[0]
			v.Applied, v.Pod, v.VolumeLoss = false, converge.PodOld, "no claim"
		}},
		"a refused hibernation": {want: 1, change: func(s *converge.State) {
			s.Spec.Hibernate, s.Validators[0].VolumeLoss = true, "no claim"
		}},
		"a paused hibernation": {want: 1, change: func(s *converge.State) {
			s.Spec.Paused, s.Spec.Hibernate, s.Validators[0].VolumeLoss = true, true, "no claim"
		}},
	} {
		s := healthyState(9, 9, 9, 9)
		tt.change(s)

		if got := converge.Step(*s, &converge.Memory{}, converge.Policy{}).Blockers; len(got) != tt.want {
			t.Errorf("%s: got %q, want %d blockers", name, got, tt.want)
		}
	}
}

// Without progress or a blocker, the network would be ready although it does not match its spec.
func TestPauseKeepsABlockedChangePending(t *testing.T) {
	for name, change := range map[string]func(*converge.State){
		"a restart":         outdate,
		"a hibernation":     func(s *converge.State) { s.Spec.Hibernate, s.Validators[0].CannotRestart = true, "no keys" },
		"a change of stake": func(s *converge.State) { s.HasAuthority, s.Desired[0].Stake = false, 10 },
	} {
		l := newLoop(9, 9)
		change(l.State)
		blockers := l.step().Blockers
		if len(blockers) != 1 {
			t.Fatalf("%s has the blockers %q", name, blockers)
		}

		l.Spec.Paused = true
		if a := l.step(); len(a.Blockers) > 0 || !slices.Contains(a.Progress, blockers[0].Message) {
			t.Errorf("%s of a paused network has the blockers %q and the progress %q", name, a.Blockers, a.Progress)
		}
	}
}

// In each case, the pod of a does not start.
func TestFailureBlocksUnlessWaitingHelps(t *testing.T) {
	blocked := outcome{blocker: conditions.ReasonCrashing + ": a crashes"}

	stepCases{
		"it has the desired template": {noChange, blocked},
		"the failure may end":         {func(l *loop) { l.node("a").FailureMayEnd = true }, outcome{progress: "a crashes"}},
		"it is about to be replaced":  {func(l *loop) { l.node("a").Pod = converge.PodOld }, outcome{progress: "restarting a"}},
		"it may be replaced":          {func(l *loop) { l.node("a").Pod = converge.PodUnknown }, outcome{progress: "restarting a"}},
		"a pause keeps the old pod":   {func(l *loop) { l.node("a").Pod, l.Spec.Paused = converge.PodOld, true }, blocked},
		"an invalid spec keeps it": {
			func(l *loop) { l.node("a").Pod, l.IsFrozen = converge.PodOld, true }, outcome{hold: true, blocker: blocked.blocker},
		},
		"no template brings its host back": {
			func(l *loop) {
				l.node("a").Pod, l.node("a").Failure.Reason = converge.PodOld, conditions.ReasonNodeLost
			},
			outcome{blocker: conditions.ReasonNodeLost},
		},
		"it holds up a rollout": {
			func(l *loop) { l.node("b").Applied, l.node("b").Pod = false, converge.PodOld },
			outcome{blocker: conditions.ReasonRolloutBlocked + ": a does not start with the new template: a crashes"},
		},
		"it holds up a rollout, and may end": {
			func(l *loop) {
				l.node("b").Applied, l.node("b").Pod, l.node("a").FailureMayEnd = false, converge.PodOld, true
			},
			outcome{progress: "3 of 4 validators have the new template; waiting for a"},
		},
	}.run(t, func() *loop {
		l := fourValidators()
		crash(l.node("a"))
		return l
	})
}

// kubectl posnet replace deletes the claim, and then the pod.
func TestDeletedClaimBlocksAfterFiveSeconds(t *testing.T) {
	l := fourValidators()
	l.node("a").VolumeLoss = "no claim"
	l.node("a").VolumeDeletedAt = l.Time

	a := l.stepAfter(5*time.Second - 1)
	outcome{}.check(t, a)
	if !a.Recheck {
		t.Error("no further step is requested")
	}

	outcome{blocker: conditions.ReasonVolumeDeleted + ": no claim"}.check(t, l.stepAfter(1))
}
