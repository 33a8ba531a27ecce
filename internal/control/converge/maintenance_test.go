package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/internal/control/conditions"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/manifest/topology"
)

const awaitsExcuse = "waiting for the chain to excuse the absence of "

// jailingRollout is a pendingRollout on a chain that punishes absences.
func jailingRollout() *loop {
	l := pendingRollout()
	l.Jails = true

	return l
}

func TestMaintenanceCoversARestart(t *testing.T) {
	l := jailingRollout()
	a := l.node("a")
	outcome{records: "a 9 excused", progress: awaitsExcuse + "a"}.check(t, l.step())

	l.pool("a").Maintenance = true
	outcome{release: "a"}.check(t, l.step())

	a.Applied = true // the old pod still counts
	outcome{progress: "waiting for a"}.check(t, l.step())

	update(a)
	a.CountsForQuorum = false
	outcome{progress: "waiting for a"}.check(t, l.step())

	a.CountsForQuorum = true
	outcome{records: "a 9, b 9 excused", progress: awaitsExcuse + "b"}.check(t, l.step())
}

func TestRestartNeedsMaintenance(t *testing.T) {
	const blocked = conditions.ReasonRolloutBlocked + ": a is not restarted: the key of the authority is lost"

	for name, tt := range map[string]struct {
		change                 func(*loop)
		want, withoutAuthority outcome
	}{
		"it votes":                {noChange, outcome{records: "a 9 excused"}, outcome{blocker: blocked}},
		"the chain does not jail": {func(l *loop) { l.Jails = false }, outcome{release: "a"}, outcome{release: "a"}},
		"it is down":              {func(l *loop) { takeDown(l.node("a")) }, outcome{release: "a"}, outcome{release: "a"}},
		"it is excused":           {func(l *loop) { l.pool("a").Maintenance = true }, outcome{release: "a"}, outcome{release: "a"}},
		"the user stops it": {
			func(l *loop) { l.node("a").IsStopped = true }, outcome{release: "a", stop: "a"}, outcome{release: "a", stop: "a"},
		},
		"no node has reported the pools": {
			func(l *loop) { l.Chain.Staking = nil }, outcome{progress: awaitsExcuse}, outcome{blocker: blocked},
		},
	} {
		t.Run(name, func(t *testing.T) {
			for hasAuthority, want := range map[bool]outcome{true: tt.want, false: tt.withoutAuthority} {
				l := jailingRollout()
				l.HasAuthority = hasAuthority
				tt.change(l)

				want.check(t, l.step())
			}
		})
	}
}

// In each case, the poll shows a in maintenance.
func TestRestartWaitsIfMaintenanceIsAboutToEnd(t *testing.T) {
	settings := func(l *loop, name string, maintenance bool) []topology.StakeChange {
		record := l.record(name, 9, 9)
		record.Maintenance = maintenance
		return []topology.StakeChange{record}
	}

	stepCases{
		"its end is pending":   {func(l *loop) { l.Submissions.Pending = settings(l, "a", false) }, outcome{progress: awaitsExcuse}},
		"its end is committed": {func(l *loop) { l.Submissions.Committed = settings(l, "a", false) }, outcome{progress: awaitsExcuse}},
		"it has just begun":    {func(l *loop) { l.Submissions.Committed = settings(l, "a", true) }, outcome{release: "a"}},
		"another one ends":     {func(l *loop) { l.Submissions.Pending = settings(l, "b", false) }, outcome{release: "a"}},
	}.run(t, func() *loop {
		l := jailingRollout()
		l.pool("a").Maintenance = true
		return l
	})
}

func TestRestartWaitsTenSecondsForABlock(t *testing.T) {
	waiting := outcome{records: "a 9 excused", progress: awaitsExcuse}

	l := jailingRollout()
	l.Spec.Paused = true
	l.step()
	outcome{progress: awaitsExcuse}.check(t, l.stepAfter(time.Hour))

	l.Spec.Paused = false
	waiting.check(t, l.step())
	waiting.check(t, l.stepAfter(9*time.Second))
	outcome{release: "a", records: "a 9 excused"}.check(t, l.stepAfter(time.Second))

	// The next rollout has its own time.
	for i := range l.Validators {
		update(&l.Validators[i])
	}
	l.step()
	outdate(l.State)
	waiting.check(t, l.step())
}

// In each case, b is down.
func TestValidatorThatHasNeverRunIsExcused(t *testing.T) {
	stepCases{
		"the chain runs without it": {noChange, outcome{records: "b 9 excused"}},
		"the chain has no block":    {func(l *loop) { l.Chain.Staking.Head = 0 }, outcome{}},
		"the pools are unknown":     {func(l *loop) { l.Chain = nil }, outcome{}},
		"it has run before":         {func(l *loop) { l.node("b").HasRun = true }, outcome{}},
		"it has no StatefulSet":     {func(l *loop) { l.node("b").IsNew = true }, outcome{}},
		"the user stops it":         {func(l *loop) { l.node("b").IsStopped = true }, outcome{stop: "b"}},
	}.run(t, func() *loop {
		l := fourValidators()
		l.Jails = true
		l.Chain.Staking.Head = 1
		l.node("b").HasRun = false
		takeDown(l.node("b"))
		return l
	})
}

func TestMaintenanceEndsAfterAnHourOfBlocks(t *testing.T) {
	l := fourValidators()
	l.Jails = true
	l.pool("b").Maintenance = true
	takeDown(l.node("b"))

	var warnings []string
	var a converge.Actions
	start := l.Time
	for len(a.Records) == 0 && l.Time.Sub(start) < 2*time.Hour {
		l.Chain.Staking.Head++
		a = l.stepAfter(10 * time.Second)
		for _, w := range a.Warnings {
			warnings = append(warnings, w.Validator+" after "+l.Time.Sub(start).String())
		}
	}

	outcome{records: "b 9"}.check(t, a)
	if elapsed := l.Time.Sub(start); elapsed != time.Hour || strings.Join(warnings, ", ") != "b after 15m0s" {
		t.Errorf("the maintenance has ended after %v, with warnings of %q", elapsed, warnings)
	}
}

func TestHibernationWaitsForMaintenance(t *testing.T) {
	const all = "a b c d"
	excuse := func(names ...string) func(*loop) {
		return func(l *loop) {
			for _, name := range names {
				l.pool(name).Maintenance = true
			}
		}
	}

	stepCases{
		"none is excused":   {noChange, outcome{hold: true, records: "a 9 excused, b 9 excused", progress: awaitsExcuse + "all"}},
		"one is excused":    {excuse("b"), outcome{hold: true, records: "a 9 excused"}},
		"all that run are":  {excuse("a", "b"), outcome{stop: all}},
		"all stay so":       {excuse("a", "b", "c", "d"), outcome{stop: all}},
		"it does not jail":  {func(l *loop) { l.Jails = false }, outcome{stop: all}},
		"nor needs the key": {func(l *loop) { l.Jails, l.HasAuthority = false, false }, outcome{stop: all}},
		"no block comes": {func(l *loop) {
			l.step()
			l.stepAfter(10 * time.Second)
		}, outcome{stop: all, records: "a 9 excused, b 9 excused"}},
		"the authority is lost": {
			func(l *loop) { l.HasAuthority = false },
			outcome{hold: true, blocker: "no node is stopped for the hibernation: the key of the authority is lost"},
		},
		"a key is lost": {
			func(l *loop) { l.node("a").CannotRestart = "no key" },
			outcome{hold: true, blocker: "a is not stopped for the hibernation, because it could not start again: no key"},
		},
		"a claim is deleted": {
			func(l *loop) { l.node("b").VolumeLoss = "no claim" },
			outcome{hold: true, blocker: "b is not stopped for the hibernation, because it would lose its volume: no claim"},
		},
	}.run(t, func() *loop {
		l := fourValidators()
		l.Jails, l.Spec.Hibernate = true, true
		l.node("c").PodReady = false
		l.node("d").PodRunning = false // it is being deleted
		return l
	})
}
