package converge_test

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/control/converge"
	"github.com/posnet/posnet/internal/control/hosts"
)

// drainState sums up how a step reports a waiting drain.
func drainState(a converge.Actions) string {
	switch {
	case len(a.BlockedDrains) > 0 && len(a.Blockers) > 0:
		return "stalled"
	case len(a.BlockedDrains) > 0:
		return "blocked"
	case len(a.Risks) > 0:
		return "at-risk"
	}
	return "waits"
}

func TestWaitingDrainIsReported(t *testing.T) {
	times := []time.Duration{15*time.Second - 1, 15 * time.Second, 5*time.Minute - 1, 5 * time.Minute, 15*time.Minute - 1, 15 * time.Minute}
	const needsUser, isRoutine = "waits blocked blocked blocked blocked stalled", "waits waits waits blocked blocked stalled"

	for name, tt := range map[string]struct {
		change func(*loop)
		want   string
	}{
		"no host":                {func(l *loop) { l.node("a").Successor = noHost }, needsUser},
		"a validator is down":    {func(l *loop) { takeDown(l.node("b")) }, isRoutine},
		"the move has no effect": {noChange, isRoutine},
		"a network disk that the quorum needs": {func(l *loop) {
			*l = *movingLoop(9)
			l.placeOf("a").Volume = hosts.MovableVolume
			l.Spec.Disruption.AllowQuorumLoss = new(false)
		}, needsUser},
		"a paused archive": {func(l *loop) {
			l.makeArchive("a", 1)
			l.Spec.Paused = true
		}, needsUser},
		"no pod holds it": {func(l *loop) {
			l.node("a").Successor = noHost
			evict(l.node("a"))
		}, "waits at-risk at-risk at-risk at-risk at-risk"},
		"no pod holds an archive that the quorum needs": {func(l *loop) {
			*l = *movingLoop(9, 1, 1)
			l.makeArchive("a", 1)
			evict(l.node("a"))
			takeDown(l.node("b"))
		}, "at-risk at-risk at-risk at-risk at-risk at-risk"},
		"no pod holds an archive that could move later": {func(l *loop) {
			l.makeArchive("a", 1)
			evict(l.node("a"))
			takeDown(l.node("b"))
		}, "at-risk at-risk at-risk at-risk at-risk at-risk"},
		"without replaceOnDrain": {func(l *loop) {
			l.ReplacesOnDrain = false
			l.Spec.Disruption.AllowQuorumLoss = new(false)
			place(l.node("b"), "host-a")
			evict(l.node("b"))
		}, needsUser},
	} {
		l := movingLoop(four...)
		tt.change(l)
		start := l.Time
		l.step()

		var got []string
		for _, at := range times {
			got = append(got, drainState(l.stepAfter(start.Add(at).Sub(l.Time))))
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %v, want %s", name, got, tt.want)
		}
	}
}

func TestOnlyProgressPostponesTheReport(t *testing.T) {
	for want, eachMinute := range map[string]func(*loop){
		"stalled": func(l *loop) {
			l.node("b").CountsForQuorum = true
			l.step()
			l.node("b").CountsForQuorum = false
		},
		"waits": func(l *loop) {
			l.node("b").HasNewVolume = true
			l.node("b").Backfill.Active = true
			l.node("b").OldestBlock--
		},
	} {
		l := movingLoop(four...)
		for range 20 {
			eachMinute(l)
			l.stepAfter(time.Minute)
		}

		if a := l.step(); drainState(a) != want {
			t.Errorf("the drain is %s, want %s: %v", drainState(a), want, a.Progress)
		}
	}
}

// The last node of a cordoned pool waits for all others.
func TestLongUpgradeIsNotBlocked(t *testing.T) {
	l := movingLoop(seven...)
	for i := range l.Validators {
		cordon(&l.Validators[i])
	}

	for range l.Validators {
		l.step()
		a := l.stepAfter(4 * time.Minute)
		if len(a.Move) != 1 || drainState(a) != "waits" {
			t.Fatalf("%v moves, and the drain is %s: %v", a.Move, drainState(a), a.Progress)
		}

		place(l.node(a.Move[0]), "new")
		update(l.node(a.Move[0]))
	}
}

func TestReplaceOnDrainWarnings(t *testing.T) {
	for name, tt := range map[string]struct {
		spec       v1alpha1.PosNetworkSpec
		firstStake int64
		hasBudgets bool
		want       string
	}{
		"just under a third": {firstStake: 14, hasBudgets: true},
		"a third":            {firstStake: 15, hasBudgets: true, want: "cannot move a,"},
		"no budgets":         {want: "podDisruptionBudgets"},
		"a suspension":       {spec: v1alpha1.PosNetworkSpec{Hibernate: true}, hasBudgets: true, want: "hibernated"},
		"a pause":            {spec: v1alpha1.PosNetworkSpec{Paused: true}, hasBudgets: true, want: "paused"},
	} {
		tt.spec.Validators = []v1alpha1.Validator{
			{Name: "a", Stake: tt.firstStake}, {Name: "b", Stake: 8}, {Name: "c", Stake: 8}, {Name: "d", Stake: 7}, {Name: "e", Stake: 7},
		}

		got := converge.ReplaceOnDrainWarnings(&tt.spec, tt.hasBudgets)
		if len(got) > 1 || !matches(strings.Join(got, ""), tt.want) {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
