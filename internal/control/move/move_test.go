package move_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/internal/control/hosts"
	"github.com/posnet/posnet/internal/control/move"
)

// A change is an event in the life of a node, which at first runs on a cordoned host with a local volume.
type change func(*move.Facts)

func factsAfter(changes []change) move.Facts {
	cordon := []corev1.Taint{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}}
	f := move.Facts{
		Placement: hosts.Placement{
			Pod: hosts.Pod{IsScheduled: true}, Volume: hosts.LocalVolume, Host: hosts.Host{Name: "old", Health: hosts.Ready, Taints: cordon},
		},
		HasClaim: true, HasBudget: true, HasTurn: true, HasOldPod: true, IsRunning: true, IsUp: true,
	}
	for _, apply := range changes {
		apply(&f)
	}

	return f
}

func order(f *move.Facts)     { f.IsOrdered = true }
func lock(f *move.Facts)      { f.Placement.IsKeyLocked = true }
func unlock(f *move.Facts)    { f.Placement.IsKeyLocked = false }
func exit(f *move.Facts)      { f.Placement.HasExited = true }
func uncordon(f *move.Facts)  { f.Placement.Host.Taints = nil }
func loseHost(f *move.Facts)  { f.Placement.Host = hosts.Host{Name: "old", Health: hosts.Gone} }
func passDelay(f *move.Facts) { f.IsRecent = false }
func forget(f *move.Facts)    { f.IsRemembered = false }
func beUp(f *move.Facts)      { f.IsUp = true }

func remember(f *move.Facts) {
	f.IsRemembered = true
	f.IsRecent = true
}

// evict leaves a new pod that waits for a host.
func evict(f *move.Facts) {
	f.Placement.Pod.IsScheduled = false
	f.HasOldPod = false
	f.IsRunning = false
	f.IsUp = false
}

// begin completes phases 2 and 3.
func begin(f *move.Facts) {
	remember(f)
	lock(f)
	evict(f)
	f.HasClaim = false
	f.Placement.Volume = hosts.NoVolume
}

func startElsewhere(f *move.Facts) {
	f.Placement = hosts.Placement{
		Pod:    hosts.Pod{IsScheduled: true},
		Volume: hosts.LocalVolume,
		Host:   hosts.Host{Name: "new", Health: hosts.Ready},
	}
	f.HasClaim = true
	f.IsRunning = true
	f.IsRecent = false
}

func podAge(age time.Duration) change { return func(f *move.Facts) { f.Placement.Pod.Age = age } }

func TestStep(t *testing.T) {
	onTime := func(s move.Step) move.Step {
		s.IsUnderWay = true
		s.IsOnTime = true
		return s
	}

	for _, tt := range []struct {
		name       string
		changes    []change
		want       move.Step
		holdsClaim bool
	}{
		{"no order", nil, move.Step{}, false},
		{"an order", []change{order}, move.Step{LockKey: true, Delete: true}, false},
		{"an order without a budget", []change{order, func(f *move.Facts) { f.HasBudget = false }}, move.Step{}, false},
		{"an order without a turn", []change{order, func(f *move.Facts) { f.HasTurn = false }}, move.Step{}, false},
		{
			"an order after a failed deletion", []change{remember, lock, order},
			onTime(move.Step{LockKey: true, Delete: true, AwaitExit: true, DelayClaim: true}), true,
		},

		{"an eviction before the move", []change{evict}, move.Step{}, false},
		{"the exit after that eviction", []change{evict, exit}, move.Step{RecordExit: true}, false},
		{"an order after that exit", []change{evict, exit, order}, move.Step{Delete: true, RecordExit: true}, false},

		{"the old process may run", []change{begin, passDelay}, onTime(move.Step{AwaitExit: true}), true},
		{"it has exited", []change{begin, passDelay, exit}, onTime(move.Step{UnlockKey: true}), true},
		{"its host may have failed", []change{begin, passDelay, podAge(hosts.NoticeTime)}, onTime(move.Step{AwaitExit: true}), true},
		{"its host is still ready", []change{begin, passDelay, podAge(hosts.NoticeTime + 1)}, onTime(move.Step{UnlockKey: true}), true},
		{"its host is lost", []change{begin, passDelay, loseHost, podAge(time.Hour)}, move.Step{AwaitExit: true, IsUnderWay: true}, true},
		{"its host is lost after the exit", []change{begin, passDelay, exit, loseHost}, onTime(move.Step{UnlockKey: true}), true},

		{"the key is unlocked early", []change{begin, exit, unlock}, onTime(move.Step{DelayClaim: true}), true},
		{"the delay has passed", []change{begin, exit, unlock, passDelay}, onTime(move.Step{}), false},
		{"the new pod starts", []change{begin, startElsewhere}, onTime(move.Step{}), false},
		{"it takes long", []change{begin, startElsewhere, func(f *move.Facts) { f.IsOverdue = true }}, move.Step{IsUnderWay: true}, false},
		{"it is stopped", []change{begin, startElsewhere, func(f *move.Facts) { f.IsStopped = true }}, move.Step{IsUnderWay: true}, false},
		{"it is up", []change{begin, startElsewhere, beUp}, move.Step{}, false},

		{"the drain ends before the deletion", []change{remember, lock, uncordon}, move.Step{UnlockKey: true}, true},
		{
			"the drain ends while the old pod stops",
			[]change{remember, lock, passDelay, uncordon, func(f *move.Facts) { f.HasClaim, f.IsRunning = false, false }},
			onTime(move.Step{AwaitExit: true}), true,
		},

		{"a new operator finds a lock", []change{begin, forget}, onTime(move.Step{AwaitExit: true, DelayClaim: true}), true},
		{"a new operator finds no host", []change{begin, unlock, loseHost, forget}, onTime(move.Step{DelayClaim: true}), true},
		{"a new operator finds the drain ended", []change{begin, uncordon, forget}, onTime(move.Step{AwaitExit: true, DelayClaim: true}), true},
		{"a new operator finds the new pod", []change{begin, startElsewhere, forget}, move.Step{}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := factsAfter(tt.changes).Step()
			if got != tt.want || got.HoldsClaim() != tt.holdsClaim {
				t.Errorf("got  %+v, which holds the claim: %t\nwant %+v, %t", got, got.HoldsClaim(), tt.want, tt.holdsClaim)
			}
		})
	}
}

// Only a scheduled pod that does not respond can be on a host whose failure Kubernetes has yet to notice.
func TestDelay(t *testing.T) {
	scheduled := hosts.Placement{Pod: hosts.Pod{IsScheduled: true}}
	if got := move.Delay(scheduled, false); got < hosts.NoticeTime {
		t.Errorf("a silent pod moves after %s", got)
	}

	for _, got := range []time.Duration{move.Delay(scheduled, true), move.Delay(hosts.Placement{}, false)} {
		if got <= 0 || got >= hosts.NoticeTime {
			t.Errorf("another node moves after %s", got)
		}
	}
}
